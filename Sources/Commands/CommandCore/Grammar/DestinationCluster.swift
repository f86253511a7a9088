internal import Holdfast

/// A command with a ``DestinationCluster``.
package protocol TwoClusterCommand: ClientCommand {}

/// The second cluster of a command that copies keys, with its own certificates and user.
package struct DestinationCluster: Sendable {
    private static let authorities = Flag(
        "dest-cacert", .text("FILE"), "PEM file with the CA certificates that verify the destination")
    private static let certificate = Flag(
        "dest-cert", .text("FILE"), "PEM file with the client's certificate for the destination")
    private static let certificateKey = Flag("dest-key", .text("FILE"), "PEM file with the private key for --dest-cert")
    private static let isPlain = Flag(
        "dest-insecure-transport", "connect to the destination without TLS (default: true); =false uses TLS")
    private static let user = Flag("dest-user", .text("NAME[:PASSWORD]"), "user to log in as at the destination")
    private static let password = Flag(
        "dest-password", .text("PASSWORD"),
        "password for --dest-user; HOLDFAST_DEST_PASSWORD is safer, because process lists show flags")
    package static let flags: [any FlagDescription] = [
        authorities, certificate, certificateKey, isPlain, user, password,
    ]

    private var endpoints: [String]
    private var security = HoldfastClient.Configuration.TLSSettings()
    private let user: String?
    private let password: String?

    package init(_ endpoints: [String], _ line: ParsedArguments) throws(UsageError) {
        self.endpoints = endpoints
        security.trustedCAFile = try line.value(of: Self.authorities)
        security.certificateFile = try line.value(of: Self.certificate)
        security.keyFile = try line.value(of: Self.certificateKey)
        if try line.value(of: Self.isPlain) == false {
            self.endpoints = endpoints.map { $0.contains("://") ? $0 : "https://\($0)" }
        }
        do throws(HoldfastError) {
            _ = try HoldfastClient.Configuration(endpoints: self.endpoints, fencingTokens: [])
        } catch {
            throw line.problem(error.message)
        }
        let name = try line.value(of: Self.user)
        let secret = try line.value(of: Self.password)
        // As with --user, the text after the first colon is the password, if no other is given.
        let parts = name?.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init) ?? []
        (user, password) = secret == nil && parts.count == 2 ? (parts[0], parts[1]) : (name, secret)
    }

    /// The command's options, changed to the destination cluster. Prompts for a missing password.
    package func options(_ context: CommandContext) async throws -> ClientOptions {
        var options = context.options
        (options.endpoints, options.security, options.user) = (endpoints, security, nil)
        guard let user else { return options }
        if let password = password ?? context.environment["HOLDFAST_DEST_PASSWORD"], !password.isEmpty {
            options.user = .init(user, password: password)
            return options
        }
        let secret = try await context.interruption.cancelling {
            try context.console.readPassword("Destination password of \(user): ")
        }
        guard let secret, !secret.isEmpty else {
            throw CommandError("missing password of \(user): set HOLDFAST_DEST_PASSWORD, or use --dest-password")
        }
        options.user = .init(user, password: String(decoding: secret, as: UTF8.self))
        return options
    }
}

extension ParsedArguments {
    /// The addresses of the other cluster, to which the usual flags for TLS apply.
    package func sourceEndpoints(_ flag: Flag<[String]>) throws(UsageError) -> [String]? {
        let isSecure = try value(of: ClientOptions.isPlain) == false
        return try value(of: flag)?.map { isSecure && !$0.contains("://") ? "https://\($0)" : $0 }
    }
}

internal import ClusterSetup
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// `cert revoke`: ends one certificate, or replaces the keys of a folder of `setup`.
package struct CertificateRevokeCommand: ClientCommand {
    static let entry = CommandEntry(
        "revoke", ["PATH"], "reject a certificate from now on, and end its connections",
        details: """
            If PATH is the certificate of a client, the cluster rejects every certificate with its key. The user is not deleted.

            PATH may also be the folder of a user, of the operator or of a member in the directory of `holdfast setup`. That folder gets
            new keys, and all its earlier certificates are revoked. For a member, then copy the updated folders to all members and applications.
            """,
        examples: [
            .init("cert revoke prod/users/shop", "the key of an application has leaked"),
            .init("cert revoke old.crt", "a certificate from your own CA"),
        ]
    ) { line throws(UsageError) in CertificateRevokeCommand(path: try SnapshotPath.read(line.given)) }

    let path: String

    package var changesData: Bool { true }
    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard try Directory.exists(path) else { return try await revokeFile(context) }
        guard let (home, owner) = SetupDirectory.place(of: path) else {
            throw CommandError(
                "\(path) is not the folder of a user, of the operator or of a member in the directory of `holdfast setup`. Name such a folder, or a certificate.\nNothing was changed."
            )
        }
        let directory = try SetupDirectory(home)
        switch owner {
        case .member(let name):
            try directory.replaceKeys(ofMember: name)
            var lines = Lines("Wrote new keys to \(path), and revoked the earlier certificates of \(name).")
            if !directory.isInPlace { lines.add("Copy the folders to all members now, that of \(name) first.") }
            lines.add("A member rejects them ten seconds after it has its folder, without a restart.")
            lines.add("Then copy the folders of the users, so that clients reject them too.")
            try context.write(lines)
        case .user(let user):
            try directory.requireOperator(of: home, for: "`cert revoke`", context)
            _ = try directory.issue(for: user, days: nil, revokes: true)
            let all = try directory.certificates(of: user)
            // The operator connects with the new key.
            try await atEachSite(of: directory, context) { try await $0.revoke(all.dropLast()) }
            try context.write(
                Lines(
                    "The earlier certificates of \(user) are revoked, and their connections have ended.",
                    "Wrote a new key to \(path). Copy that folder to those who use it\(user == "root" ? ", such as a mirror" : "")."
                ))
        }
        return .done
    }

    private func revokeFile(_ context: CommandContext) async throws -> ExitCode {
        let certificate = try CertificateFile(ofClient: path)
        if case .member? = SetupDirectory.place(of: SetupDirectory.split(path).folder)?.owner {
            throw CommandError("\(path) is a member's. Name its folder, so that peers reject it.\nNothing was changed.")
        }
        // The operator's variables name a file in the directory of `setup`.
        let home = context.options.security.trustedCAFile.flatMap {
            SetupDirectory.place(of: SetupDirectory.split($0).folder)?.path
        }
        let directory = try home.map { try SetupDirectory($0) }
        try await atEachSite(of: directory, context) { try await $0.revoke([certificate]) }
        try directory?.revoke(file: path)
        var lines = Lines("Clients with the key of \(path) are rejected, and their connections have ended.")
        if certificate.isForServers { lines.add("If peers use it too, add it to their --peer-crl-file.") }
        try context.write(lines)
        return .done
    }

    /// The mirror that would copy the revocation may not be running.
    private func atEachSite(
        of directory: SetupDirectory?, _ context: CommandContext, _ change: (HoldfastClient) async throws -> Void
    ) async throws {
        let sites: [[String]?] = directory.flatMap { $0.sites.count > 1 ? $0.sites : nil } ?? [nil]
        var failure: CommandError?
        for endpoints in sites {
            do { try await context.withClient(of: endpoints, change) } catch let error as HoldfastError {
                let site = (endpoints ?? context.options.endpoints).joined(separator: ",")
                failure = CommandError(
                    error, after: "the revoked key may still work at \(site)",
                    "Run the command again, or copy the members' folders there.")
            }
        }
        if let failure { throw failure }
    }
}

/// `cert accept`: for the certificate of a user whose name was deleted before.
package struct CertificateAcceptCommand: ClientCommand {
    static let entry = CommandEntry(
        "accept", ["FILE"], "accept the certificate of a user that was deleted and added again",
        details: """
            Once a user was deleted, the cluster rejects every certificate for that name that is not accepted. Accept a certificate only if it was issued for the new user.

            Its renewals are accepted too if they keep its key, or the serialNumber in its subject. `holdfast setup` keeps that number.
            """,
        examples: [.init("cert accept prod/users/shop/user.crt", "after shop was deleted and added again")]
    ) { line throws(UsageError) in CertificateAcceptCommand(path: try SnapshotPath.read(line.given)) }

    private static let renewalsAreRejected =
        "warning: the subject of this certificate has no serialNumber, so a renewal with a new key will be rejected until you accept it too. To avoid that, accept a certificate whose subject has a new serialNumber. `holdfast cert issue` writes one; with cert-manager, set spec.subject.serialNumber."

    let path: String

    package var changesData: Bool { true }
    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let certificate = try CertificateFile(ofClient: path)
        try await context.withClient { _ = try await $0.changeRepeatably(.certificatesAccept, certificate.message) }
        if certificate.subjectSerial.isEmpty { context.note(Self.renewalsAreRejected) }
        try context.write(Lines("\(path) is accepted for the user \(certificate.user)."))
        return .done
    }
}

extension CertificateFile {
    fileprivate init(ofClient path: String) throws {
        try self.init(path)
        guard isAuthority else { return }
        throw CommandError(
            "\(path) begins with the certificate of a CA. To end all that it has issued, take it out of the members' CA files.\nNothing was changed."
        )
    }

    fileprivate var message: ClientCertificate {
        var message = ClientCertificate()
        (message.user, message.keyHash, message.begins, message.ends) = (user, keyHash, begins, ends)
        message.subjectSerial = subjectSerial
        return message
    }
}

extension HoldfastClient {
    func revoke(_ certificates: some Sequence<CertificateFile>) async throws(HoldfastError) {
        for certificate in certificates { _ = try await changeRepeatably(.certificatesRevoke, certificate.message) }
    }

    /// The name may have been deleted before.
    func accept(newest certificates: [CertificateFile]) async throws(HoldfastError) {
        guard let certificate = certificates.last else { return }
        do throws(HoldfastError) {
            _ = try await changeRepeatably(.certificatesAccept, certificate.message)
        } catch {
            // A cluster without this user needs no acceptance.
            guard error.etcdError == .userNotFound else { throw error }
        }
    }
}

extension SetupDirectory {
    static func needsOperator(of path: String, for purpose: String) -> CommandError {
        CommandError(
            "\(purpose) needs the variables of this cluster's operator. Load them with: . \(ShellWord.quoted("\(path)/operator/env"))\nNothing was changed."
        )
    }

    func requireOperator(of path: String, for purpose: String, _ context: CommandContext) throws {
        guard context.options.security.trustedCAFile.map(isTrusted(by:)) != true else { return }
        throw Self.needsOperator(of: path, for: purpose)
    }
}

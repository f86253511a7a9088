internal import EtcdAPI
package import HoldfastAPI

extension UniqueNames {
    private static let changeTimeout = Duration.seconds(120)
    /// The timeout for each claim when a policy changes. It is several times the usual cost.
    private static let timePerClaim = Duration.microseconds(200)

    /// Creates the namespace unless it exists. An existing one keeps its policy, so a program can call this at every start.
    ///
    /// - Returns: false if it existed. Calls at the same time with the same policy may all return true.
    /// - Throws: ``HoldfastError/Code/exists`` if it exists and lacks one of the steps.
    @discardableResult
    public func createIfMissing(_ policy: NamePolicy = NamePolicy()) async throws(HoldfastError) -> Bool {
        guard try await !exists(with: policy.steps) else { return false }
        do throws(HoldfastError) {
            try await define(policy)
            return true
        } catch {
            guard error.code == .exists else { throw error }
            _ = try await exists(with: policy.steps)
            return false
        }
    }

    /// Throws if the namespace lacks one of the steps.
    private func exists(with steps: [String]) async throws(HoldfastError) -> Bool {
        guard let known = try await definition()?.policy.steps else { return false }
        let missing = steps.filter { !known.contains($0) }
        guard missing.isEmpty else {
            throw HoldfastError(
                .exists, .notApplied,
                "namespace \(namespace) exists without the steps \(missing.joined(separator: ",")), so names that they make equal can have different owners: add them with `holdfast unique configure --steps`"
            )
        }
        return true
    }

    /// Creates the namespace, or replaces its policy. Claims are never merged: if two of them are equal under the new policy,
    /// the call fails with ``HoldfastError/Code/exists`` and changes nothing.
    ///
    /// To define the same policy again changes nothing. To replace a different policy, pass its `version`:
    /// otherwise the call fails with ``HoldfastError/Code/exists``.
    ///
    /// - Parameters:
    ///   - version: the version of the policy to replace, from ``definition()``; 0 for a new namespace.
    ///   - isRehearsal: whether this is a dry run, which changes nothing and only returns the effect.
    @discardableResult
    public func define(
        _ policy: NamePolicy, replacing version: Int = 0, isRehearsal: Bool = false
    ) async throws(HoldfastError) -> NamePolicyEffect {
        try await define(policy, replacing: version, isRehearsal: isRehearsal, isExported: false)
    }

    /// - Parameter isExported: whether the policy comes from an export. The member must then accept it as it is,
    ///   because the exported names were claimed under it.
    @discardableResult
    package func define(
        _ policy: NamePolicy, replacing version: Int = 0, isRehearsal: Bool = false, isExported: Bool
    ) async throws(HoldfastError) -> NamePolicyEffect {
        var request = DefineNamespaceRequest()
        request.isExported = isExported
        request.namespace = policy.message(namespace, version: version)
        request.dryRun = isRehearsal
        let response: DefineNamespaceResponse
        do throws(HoldfastError) {
            let known = version == 0 ? nil : try? await definition()
            let timeout = known.flatMap { self.timeout(toChange: $0, steps: policy.steps) }
            response = try await client.write(.uniqueDefine, request, within: timeout)
        } catch {
            guard version == 0, [.exists, .stalePolicy].contains(error.code), let known = try await definition() else {
                throw error
            }
            guard known.policy.meansSame(as: policy) else {
                throw HoldfastError(
                    .exists, .notApplied,
                    "namespace \(namespace) exists with another policy, of version \(known.version). To replace it, call define(_:replacing:) with that version."
                )
            }
            return NamePolicyEffect(version: known.version, moved: 0, conflicts: [])
        }
        return NamePolicyEffect(response)
    }

    /// Changes only the rules that the request names.
    ///
    /// - Parameter known: the current definition, if the request has steps. It is used only to compute the timeout.
    package func update(_ request: UpdateNamespaceRequest, known: NamespaceDefinition?) async throws(HoldfastError)
        -> NamePolicyEffect
    {
        let timeout = known.flatMap { self.timeout(toChange: $0, steps: request.namespace?.steps ?? []) }
        return NamePolicyEffect(try await client.write(.uniqueUpdate, request, within: timeout))
    }

    /// New steps may have to be applied to millions of claims.
    private func timeout(toChange known: NamespaceDefinition, steps: [String]) -> Duration? {
        Set(known.policy.steps) == Set(steps)
            ? nil : max(client.configuration.requestTimeout, Self.changeTimeout + Self.timePerClaim * known.claims)
    }

    /// Returns the current definition of the namespace; nil if it does not exist.
    public func definition() async throws(HoldfastError) -> NamespaceDefinition? {
        try await definitionAndRevision()?.definition
    }

    /// Returns the definition, and the revision at which it was read.
    package func definitionAndRevision() async throws(HoldfastError) -> (
        definition: NamespaceDefinition, revision: Int64
    )? {
        // A request with an empty name would list all namespaces.
        guard !namespace.isEmpty else { return nil }
        var request = NamespacesRequest()
        request.name = namespace
        let response: NamespacesResponse = try await client.read(.uniqueNamespaces, request)
        return response.namespaces.first.map { (NamespaceDefinition($0), response.header?.revision ?? 0) }
    }
}

extension HoldfastClient {
    /// Returns all namespaces, ordered by name.
    public func namespaces() async throws(HoldfastError) -> [NamespaceDefinition] {
        var (found, request) = ([NamespaceDefinition](), NamespacesRequest())
        while true {
            let response: NamespacesResponse = try await read(.uniqueNamespaces, request)
            found += response.namespaces.map(NamespaceDefinition.init)
            guard response.more, let last = response.namespaces.last else { return found }
            request.after = last.name
        }
    }
}

/// The effect of a new policy on the existing claims.
public struct NamePolicyEffect: Hashable, Sendable {
    /// The version of the policy that is in force now.
    public var version: Int
    /// The number of claims whose normalized value changes.
    public var moved: Int
    /// Claims that prevent the change, because the new policy does not allow them or makes them equal to others.
    /// They are written as their owners wrote them. At most 1,000, and only for a dry run.
    public var conflicts: [String]
    /// The reason for each of the ``conflicts``, as a sentence without its subject.
    public var reasons: [String] = []
    public var unlistedConflicts = 0
}

extension NamePolicyEffect {
    fileprivate init(_ response: DefineNamespaceResponse) {
        self.init(
            version: Int(clamping: response.version), moved: Int(clamping: response.moved),
            conflicts: response.collisions.map(\.original), reasons: response.collisions.map(\.reason),
            unlistedConflicts: Int(clamping: response.moreCollisions))
    }
}

/// A namespace of ``UniqueNames``: its policy, and its number of claims.
public struct NamespaceDefinition: Hashable, Sendable {
    public var name: String
    public var policy: NamePolicy
    /// Rises each time the policy is replaced. To replace the policy, pass its current version.
    public var version: Int
    /// The number of claimed values.
    public var claims: Int
    /// The version of Unicode by which values are compared; nil without the step `unicode`.
    public var unicodeVersion: String?

    init(_ message: NamespaceMessage) {
        name = message.name
        policy = NamePolicy(message)
        version = Int(clamping: message.version)
        claims = Int(clamping: message.claims)
        unicodeVersion = message.unicodeVersion.isEmpty ? nil : message.unicodeVersion
    }
}

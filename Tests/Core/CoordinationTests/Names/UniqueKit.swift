import MVCC
import Testing

@testable import Coordination

/// A log with claims, written as texts.
struct ClaimLog {
    var log = LeaseTests.Log()
    /// The version of each namespace that was defined here.
    var versions: [String: UInt64] = [:]

    mutating func define(_ name: String, _ namespace: UniqueNamespace = UniqueNamespace()) throws {
        var definition = namespace
        definition.version = versions[name] ?? 0
        guard case .unique(.namespace(let version)) = try ask(.define(UniqueDefinition(Array(name.utf8), definition)))
        else { throw LeaseTests.Log.NotUnderstood() }
        versions[name] = version
    }

    /// Returns the registry's result, or throws its error.
    @discardableResult
    mutating func ask(_ command: UniqueCommand, with transaction: Transaction? = nil) throws -> RegistryOutput? {
        switch try log.add(.registry(.unique(command), transaction)).result.get() {
        case .registry(let result): return result.result
        case .rejected(let rejection): throw rejection
        default: throw LeaseTests.Log.NotUnderstood()
        }
    }

    func step(_ name: String, _ owner: String, token: Int64 = 0, _ action: ClaimStep.Action? = nil) -> ClaimStep {
        let (namespace, value) = split(name)
        return ClaimStep(
            ClaimName(Array(namespace.utf8), value), policy: versions[namespace] ?? 0, owner: Array(owner.utf8),
            token: token, action ?? .claim(original: value, .init(), metadata: []))
    }

    func split(_ name: String) -> (namespace: String, value: [UInt8]) {
        let parts = name.split(separator: "/", maxSplits: 1)
        return (String(parts[0]), Array(parts[1].utf8))
    }

    /// Returns the tokens of the claims that the steps created.
    @discardableResult
    mutating func change(_ steps: ClaimStep...) throws -> [Int64] {
        guard case .unique(.claims(let claims)) = try ask(.change(steps)) else { throw LeaseTests.Log.NotUnderstood() }
        return claims.map(\.record.token.number)
    }

    /// Returns why the steps were rejected, by their index; empty if they were executed.
    mutating func rejections(_ steps: ClaimStep...) throws -> [Int: RegistryError.Code] {
        do {
            try ask(.change(steps))
            return [:]
        } catch let rejection as RegistryError {
            let all = [rejection] + rejection.others
            return Dictionary(uniqueKeysWithValues: all.map { ($0.part, $0.code) })
        }
    }

    func claim(_ name: String) -> ClaimRecord? {
        let (namespace, value) = split(name)
        return log.state.view.get(ClaimName(Array(namespace.utf8), value).claimKey).flatMap(Claim.init)?.record
    }

    func owner(_ name: String) -> String? { claim(name).map { String(decoding: $0.owner, as: UTF8.self) } }

    /// All keys of the registry, except those of the namespaces.
    var keys: [String] {
        let all = try? log.state.range(RangeQuery(.prefix(ClaimName.root), keysOnly: true)).keyValues
        return (all ?? []).map { String(decoding: $0.key.dropFirst(ClaimName.root.count), as: UTF8.self) }
            .filter { !$0.hasPrefix("n/") }
    }

    mutating func reopen() throws {
        var (encoder, decoder) = (StateSnapshotEncoder(log.state), StateSnapshotDecoder())
        while let bytes = encoder.next(bytesMax: 1_000) { _ = decoder.add(bytes) }
        log.state = try #require(decoder.state)
    }
}

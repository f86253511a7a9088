public import EtcdAPI
internal import HoldfastAPI

/// Maps the JSON API's HTTP paths to API methods.
public struct JSONRoutes: Sendable {
    private let methods: [String: AnyMethod]

    public init() {
        var methods: [String: AnyMethod] = [:]
        for method in AnyMethod.all {
            for path in method.jsonPaths { methods[path] = method }
        }
        self.methods = methods
    }

    /// The method at `path`. As in etcd, `/v3beta/…` is an alias of `/v3/…`: clients for etcd 3.3 use it.
    public func method(at path: String) -> AnyMethod? {
        guard path.hasPrefix(Self.olderPrefix) else { return methods[path] }
        return methods["/v3/" + path.dropFirst(Self.olderPrefix.count)]
    }

    /// Whether the path is below a prefix of the JSON API, even if no method has it.
    public static func claims(_ path: String) -> Bool {
        ["/v3/", olderPrefix, "/holdfast/v1/"].contains { path.hasPrefix($0) }
    }

    private static let olderPrefix = "/v3beta/"
}

public import Protobuf

/// One row of the table of methods: everything that members, clients, tests and documents need to know about a method.
///
/// Each row is a static property of ``AnyMethod``, generated from the option `row` of its method. No column has a default.
public final class Method<Request: ProtobufMessage, Response: ProtobufMessage>: AnyMethod, @unchecked Sendable {
    /// - Parameter path: the path on the wire, `/package.Service/Method`.
    package init(
        _ path: String, _ shape: Shape, json: JSONPaths, page: PageUse, access: Access, effect: MethodEffect,
        needs: MemberRequirements
    ) {
        super.init(path, Request.self, Response.self, shape, json, page, access, effect, needs)
    }
}

/// A ``Method`` with any messages. Each method has one instance. Unchecked, because it has a subclass: all properties are constant.
public class AnyMethod: @unchecked Sendable {
    /// How many messages each side sends, and how long a call lasts.
    public enum Shape: Hashable, Sendable {
        case unary
        /// Unary, but a call may wait for a lock or an election, without a time limit.
        case waiting
        case serverStreaming
        case bidirectional
    }

    /// Where the JSON API serves a method.
    public enum JSONPaths: Sendable {
        case none
        /// `/holdfast/v1/SERVICE/METHOD`, in lower case.
        case standard
        /// The paths of etcd's gateway.
        case etcd([String])
    }

    /// How the web page may use a method, also while the JSON API is off.
    public enum PageUse: Hashable, Sendable {
        case none
        /// As a single call.
        case call
        /// The member repeats the call, and sends its changed responses as events. Only for unary reads.
        case events
    }

    /// Who may call a method while authentication is enabled.
    public enum Access: Hashable, Sendable {
        /// Every client, also without a token or with an invalid one.
        case everybody
        /// Every user.
        case anyUser
        /// Users with the role root.
        case root
        /// The request decides: a write is checked when its entry is applied, a read against the state that it reads.
        case byContents
    }

    /// The path on the wire, `/package.Service/Method`.
    public final let path: String
    public final let requestType: any ProtobufMessage.Type
    public final let responseType: any ProtobufMessage.Type
    public final let shape: Shape
    private final let json: JSONPaths
    public final let page: PageUse
    public final let access: Access
    public final let effect: MethodEffect
    public final let needs: MemberRequirements

    fileprivate init(
        _ path: String, _ request: any ProtobufMessage.Type, _ response: any ProtobufMessage.Type, _ shape: Shape,
        _ json: JSONPaths, _ page: PageUse, _ access: Access, _ effect: MethodEffect, _ needs: MemberRequirements
    ) {
        (self.path, requestType, responseType, self.shape) = (path, request, response, shape)
        (self.json, self.page, self.access, self.effect, self.needs) = (json, page, access, effect, needs)
    }
}

extension AnyMethod: Hashable, CustomStringConvertible {
    @inlinable public static func == (one: AnyMethod, other: AnyMethod) -> Bool { one === other }

    public func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }

    public var description: String { path }
}

extension AnyMethod {
    /// Which side may send more than one message.
    public enum Streaming: Hashable, Sendable {
        case unary
        case serverStreaming
        case bidirectional
    }

    public var streaming: Streaming {
        switch shape {
        case .unary, .waiting: .unary
        case .serverStreaming: .serverStreaming
        case .bidirectional: .bidirectional
        }
    }

    /// The full name of the service, `package.Service`, as used in metrics and by the health service.
    public var service: Substring { path.dropFirst().prefix { $0 != "/" } }

    /// The method's name within its service.
    public var name: Substring { path.dropFirst(service.count + 2) }

    /// The package of the service.
    public var package: Substring {
        guard let dot = service.lastIndex(of: ".") else { return service }
        return service[..<dot]
    }

    public var jsonPaths: [String] {
        switch json {
        case .none: []
        case .standard: [String(path.lowercased().map { $0 == "." ? "/" : $0 })]
        case .etcd(let paths): paths
        }
    }
}

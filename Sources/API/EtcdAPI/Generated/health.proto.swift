// swift-format-ignore-file
// Generated from Definitions/grpc/health.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// grpc.health.v1.Health.
extension AnyMethod {
    public static let healthCheck = Method<HealthCheckRequest, HealthCheckResponse>(
        "/grpc.health.v1.Health/Check", .unary, json: .none, page: .none,
        access: .everybody, effect: .read, needs: [.voter])
    public static let healthWatch = Method<HealthCheckRequest, HealthCheckResponse>(
        "/grpc.health.v1.Health/Watch", .serverStreaming, json: .none, page: .none,
        access: .everybody, effect: .read, needs: [.voter])
}

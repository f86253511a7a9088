/// grpc.health.v1.Health.
extension AnyMethod {
    package static let ofHealth: [AnyMethod] = [.healthCheck, .healthWatch]

    public static let healthCheck = Method<HealthCheckRequest, HealthCheckResponse>(
        "/grpc.health.v1.Health/Check", .unary, json: .none, page: .none,
        access: .everybody, effect: .read, needs: .voter)
    public static let healthWatch = Method<HealthCheckRequest, HealthCheckResponse>(
        "/grpc.health.v1.Health/Watch", .serverStreaming, json: .none, page: .none,
        access: .everybody, effect: .read, needs: .voter)
}

// swift-format-ignore-file
// Generated from Definitions/grpc/health.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesHealth: [MessageDescriptor] = [
        MessageDescriptor("grpc.health.v1.HealthCheckRequest", [
            .string(1, "service"),
        ]),
        MessageDescriptor("grpc.health.v1.HealthCheckResponse", [
            .enumeration(1, "status", "grpc.health.v1.HealthCheckResponse.ServingStatus"),
        ]),
    ]
}

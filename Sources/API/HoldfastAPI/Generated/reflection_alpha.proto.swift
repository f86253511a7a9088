// swift-format-ignore-file
// Generated from Definitions/grpc/reflection_alpha.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// grpc.reflection.v1alpha.ServerReflection.
extension AnyMethod {
    public static let reflectionAlpha = Method<ServerReflectionRequest, ServerReflectionResponse>(
        "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", .bidirectional, json: .none, page: .none,
        access: .everybody, effect: .read, needs: [.voter])
}

extension APISchema {
    static let messagesReflectionAlpha: [MessageDescriptor] = [
        MessageDescriptor("grpc.reflection.v1alpha.ServerReflectionRequest", [
            .string(1, "host"),
            .string(3, "file_by_filename", oneof: "message_request"),
            .string(4, "file_containing_symbol", oneof: "message_request"),
            .message(5, "file_containing_extension", "grpc.reflection.v1alpha.ExtensionRequest", oneof: "message_request"),
            .string(6, "all_extension_numbers_of_type", oneof: "message_request"),
            .string(7, "list_services", oneof: "message_request"),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ExtensionRequest", [
            .string(1, "containing_type"),
            .int32(2, "extension_number"),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ServerReflectionResponse", [
            .string(1, "valid_host"),
            .message(2, "original_request", "grpc.reflection.v1alpha.ServerReflectionRequest"),
            .message(4, "file_descriptor_response", "grpc.reflection.v1alpha.FileDescriptorResponse", oneof: "message_response"),
            .message(5, "all_extension_numbers_response", "grpc.reflection.v1alpha.ExtensionNumberResponse", oneof: "message_response"),
            .message(6, "list_services_response", "grpc.reflection.v1alpha.ListServiceResponse", oneof: "message_response"),
            .message(7, "error_response", "grpc.reflection.v1alpha.ErrorResponse", oneof: "message_response"),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.FileDescriptorResponse", [
            .bytes(1, "file_descriptor_proto", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ExtensionNumberResponse", [
            .string(1, "base_type_name"),
            .int32(2, "extension_number", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ListServiceResponse", [
            .message(1, "service", "grpc.reflection.v1alpha.ServiceResponse", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ServiceResponse", [
            .string(1, "name"),
        ]),
        MessageDescriptor("grpc.reflection.v1alpha.ErrorResponse", [
            .int32(1, "error_code"),
            .string(2, "error_message"),
        ]),
    ]
}

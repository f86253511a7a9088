// swift-format-ignore-file
// Generated from Definitions/grpc/reflection.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

/// grpc.reflection.v1.ServerReflection.
extension AnyMethod {
    public static let reflection = Method<ServerReflectionRequest, ServerReflectionResponse>(
        "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", .bidirectional, json: .none, page: .none,
        access: .everybody, effect: .read, needs: [.voter])
}

extension APISchema {
    static let messagesReflection: [MessageDescriptor] = [
        MessageDescriptor("grpc.reflection.v1.ServerReflectionRequest", [
            .string(1, "host"),
            .string(3, "file_by_filename", oneof: "message_request"),
            .string(4, "file_containing_symbol", oneof: "message_request"),
            .message(5, "file_containing_extension", "grpc.reflection.v1.ExtensionRequest", oneof: "message_request"),
            .string(6, "all_extension_numbers_of_type", oneof: "message_request"),
            .string(7, "list_services", oneof: "message_request"),
        ]),
        MessageDescriptor("grpc.reflection.v1.ExtensionRequest", [
            .string(1, "containing_type"),
            .int32(2, "extension_number"),
        ]),
        MessageDescriptor("grpc.reflection.v1.ServerReflectionResponse", [
            .string(1, "valid_host"),
            .message(2, "original_request", "grpc.reflection.v1.ServerReflectionRequest"),
            .message(4, "file_descriptor_response", "grpc.reflection.v1.FileDescriptorResponse", oneof: "message_response"),
            .message(5, "all_extension_numbers_response", "grpc.reflection.v1.ExtensionNumberResponse", oneof: "message_response"),
            .message(6, "list_services_response", "grpc.reflection.v1.ListServiceResponse", oneof: "message_response"),
            .message(7, "error_response", "grpc.reflection.v1.ErrorResponse", oneof: "message_response"),
        ]),
        MessageDescriptor("grpc.reflection.v1.FileDescriptorResponse", [
            .bytes(1, "file_descriptor_proto", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1.ExtensionNumberResponse", [
            .string(1, "base_type_name"),
            .int32(2, "extension_number", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1.ListServiceResponse", [
            .message(1, "service", "grpc.reflection.v1.ServiceResponse", repeated: true),
        ]),
        MessageDescriptor("grpc.reflection.v1.ServiceResponse", [
            .string(1, "name"),
        ]),
        MessageDescriptor("grpc.reflection.v1.ErrorResponse", [
            .int32(1, "error_code"),
            .string(2, "error_message"),
        ]),
    ]
}

public import EtcdAPI

/// The reflection service, with which generic tools learn the protocol of a server.
public struct Reflection: Sendable {
    private let services: [String]
    private let files: [(descriptor: FileDescriptor, encoded: [UInt8])]
    /// The index in `files` of each service, method, message, field and enum.
    private let placesBySymbol: [String: Int]

    /// - Parameter served: the methods that the server has. Others are not described.
    public init(served: [AnyMethod]) {
        services = Set(served.map { String($0.service) }).sorted()
        // Leaves out packages that are neither served nor needed by served ones.
        let needed = Self.withDependencies(of: APISchema.files.filter { !$0.methods.filter(served.contains).isEmpty })
        files = needed.map { ($0, $0.encoded(served: served)) }
        var places: [String: Int] = [:]
        for (place, file) in needed.enumerated() {
            for method in file.methods where served.contains(method) {
                places[String(method.service)] = place
                places["\(method.service).\(method.name)"] = place
            }
            for message in file.messages {
                places[message.name] = place
                for field in message.fields { places["\(message.name).\(field.name)"] = place }
            }
            for value in file.enums { places[value.name] = place }
        }
        placesBySymbol = places
    }

    private static func withDependencies(of wanted: [FileDescriptor]) -> [FileDescriptor] {
        var names = Set(wanted.map(\.name))
        var before = 0
        while names.count > before {
            before = names.count
            for file in APISchema.files where names.contains(file.name) { names.formUnion(file.dependencies) }
        }
        return APISchema.files.filter { names.contains($0.name) }
    }

    public func respond(_ request: ServerReflectionRequest) -> ServerReflectionResponse {
        ServerReflectionResponse(to: request, result: respond(request.query))
    }

    private func respond(_ query: ServerReflectionRequest.Query?) -> ServerReflectionResponse.Content {
        switch query {
        case .listServices: return .services(services)
        case .fileByName(let name):
            guard let place = files.firstIndex(where: { $0.descriptor.name == name }) else {
                return Self.notFound(name)
            }
            return .files(descriptors(at: place))
        case .fileContainingSymbol(let symbol):
            guard let place = placesBySymbol[symbol] else { return Self.notFound(symbol) }
            return .files(descriptors(at: place))
        case .fileContainingExtension(let type, _), .extensionNumbers(let type): return Self.notFound(type)
        case nil: return .failure(code: 3, message: "the request asks nothing")
        }
    }

    /// The file, followed by the files that it depends on, so that a tool needs only one request.
    private func descriptors(at place: Int) -> [[UInt8]] {
        let needed = Self.withDependencies(of: [files[place].descriptor]).map(\.name)
        return [files[place].encoded]
            + files.filter { needed.contains($0.descriptor.name) && $0.descriptor.name != files[place].descriptor.name }
            .map(\.encoded)
    }

    private static func notFound(_ name: String) -> ServerReflectionResponse.Content {
        .failure(code: 5, message: "not found: \(name.prefix(128))")
    }
}

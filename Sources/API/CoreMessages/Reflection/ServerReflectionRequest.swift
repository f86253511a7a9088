public import Protobuf

/// A request of the reflection service, which is the same in both of its versions.
public struct ServerReflectionRequest: ProtobufMessage {
    public enum Query: Hashable, Sendable {
        case fileByName(String)
        /// The file that defines a service, method, message, field or enum.
        case fileContainingSymbol(String)
        /// The file that defines an extension. The API has none.
        case fileContainingExtension(type: String, number: Int64)
        case extensionNumbers(ofType: String)
        case listServices
    }

    public var host = ""
    public var query: Query?
    /// The value of `list_services`, which has no meaning.
    private var listArgument = ""

    public init() {}

    public init(host: String = "", query: Query? = nil) {
        self.host = host
        self.query = query
    }

    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        while let field = try reader.nextField() {
            switch field {
            case 1: try reader.read(into: &host)
            case 3: if let text = try reader.readString() { query = .fileByName(text) }
            case 4: if let text = try reader.readString() { query = .fileContainingSymbol(text) }
            case 5:
                var named: ExtensionName?
                try reader.read(into: &named)
                if let named { query = .fileContainingExtension(type: named.type, number: named.number) }
            case 6: if let text = try reader.readString() { query = .extensionNumbers(ofType: text) }
            case 7:
                guard let text = try reader.readString() else { continue }
                listArgument = text
                query = .listServices
            default: try reader.skipField()
            }
        }
        // The fields are a oneof, so only the last one counts.
        if query != .listServices { listArgument = "" }
    }

    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, host)
        switch query {
        case nil: break
        case .fileByName(let name): bytes.appendElement(3, name)
        case .fileContainingSymbol(let symbol): bytes.appendElement(4, symbol)
        case .fileContainingExtension(let type, let number):
            bytes.appendElement(5, ExtensionName(type: type, number: number))
        case .extensionNumbers(let type): bytes.appendElement(6, type)
        case .listServices: bytes.appendElement(7, listArgument)
        }
    }

    private struct ExtensionName: ProtobufMessage {
        var type = ""
        var number: Int64 = 0

        init() {}

        init(type: String, number: Int64) {
            self.type = type
            self.number = number
        }

        mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
            while let field = try reader.nextField() {
                switch field {
                case 1: try reader.read(into: &type)
                case 2: try reader.read(into: &number)
                default: try reader.skipField()
                }
            }
        }

        func encode(to bytes: inout [UInt8]) {
            bytes.appendField(1, type)
            bytes.appendField(2, number)
        }
    }
}

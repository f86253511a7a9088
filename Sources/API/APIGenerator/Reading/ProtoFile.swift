/// The declarations of one definition. Each comment is a list of lines without their slashes.
struct ProtoFile {
    let path: String
    var comment: [String] = []
    var package = ""
    var imports: [String] = []
    var options = Options()
    var services: [Service] = []
    var messages: [Message] = []
    /// Without those in messages.
    var enums: [Enumeration] = []
    /// The options that this file declares, by what they extend, such as `FieldOptions`.
    var declaredOptions: [String: [Field]] = [:]
    /// All options that its declarations have.
    var usedOptions: [Option] = []

    /// The name in reflection, which several definitions can share.
    var servedName: String { options["served_as"] ?? path }
    var module: String { options["default_module"] ?? Module.holdfast }
    var allEnums: [Enumeration] { messages.flatMap(\.enums) + enums }
    /// The last part of the path, without `.proto`.
    var baseName: String { String(path.split(separator: "/").last?.prefix { $0 != "." } ?? "") }
}

/// The modules that get generated files.
enum Module {
    static let core = "CoreMessages"
    static let etcd = "EtcdAPI"
    static let holdfast = "HoldfastAPI"
    static let all = [core, etcd, holdfast]
}

struct Service {
    let name: String
    let comment: [String]
    var methods: [Method] = []
}

struct Method {
    let name: String
    let comment: [String]
    let place: Place
    var request: TypeName
    var response: TypeName
    let streamsRequests: Bool
    let streamsResponses: Bool
    /// The columns of its row.
    let options: Options
}

struct Message {
    /// The values of the option `code`.
    enum Code: String {
        case table = "TABLE"
        case unrolled = "UNROLLED"
        case byHand = "BY_HAND"
    }

    /// The package of Holdfast's own services.
    static let ownPackage = "holdfast.v1"

    let name: String
    let package: String
    let comment: [String]
    let place: Place
    let fileOptions: Options
    var options = Options()
    var enums: [Enumeration] = []
    /// With the members of oneofs.
    var fields: [Field] = []

    var fullName: String { "\(package).\(name)" }
    var isOwn: Bool { package == Self.ownPackage }
    var module: String { options["module"] ?? fileOptions["default_module"] ?? Module.holdfast }
    var code: Code { (options["code"] ?? fileOptions["default_code"]).flatMap(Code.init) ?? .table }
}

struct Field {
    let name: String
    let number: Int
    let comment: [String]
    let place: Place
    var type: TypeName
    let isRepeated: Bool
    let oneof: Oneof?
    let options: Options
}

struct Oneof {
    let name: String
    let comment: [String]
    let options: Options
}

struct Enumeration {
    struct Value {
        let name: String
        let comment: [String]
        let options: Options
    }

    let name: String
    let fullName: String
    let comment: [String]
    let options: Options
    /// From 0 on, without gaps. There is at least one.
    let values: [Value]
}

/// The type of a field, a request or a response.
struct TypeName {
    /// A message or an enum, with what its users need to know about it.
    struct Target {
        let fullName: String
        let swiftName: String
        let servedName: String
        /// For an enum: the Swift name of its value 0.
        let zero: String?
        /// Whether a table can contain it.
        let fitsTable: Bool
    }

    let written: String
    /// Nil for a scalar type. ``Definitions`` sets it.
    var target: Target?
}

/// One option of a declaration. Each entry of a row is an option of its own, such as `row.json`.
struct Option {
    /// What has it, such as `FieldOptions`.
    let owner: String
    let name: String
    let values: [String]
    let comment: [String]
    let place: Place
}

struct Options {
    var all: [Option] = []

    subscript(name: String) -> String? { list(name)?.first }

    func list(_ name: String) -> [String]? { all.first { $0.name == name }?.values }
}

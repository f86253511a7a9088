internal import Foundation

/// Writes all generated files of the API. It runs in the root of a checkout.
@main
enum GeneratorProgram {
    static func main() {
        do {
            guard CommandLine.arguments.count == 1 else { throw GeneratorError("usage: swift run APIGenerator") }
            let folder = APIFolder(checkout: .currentDirectory())
            for change in try folder.changes() {
                try folder.apply(change)
                print(change.text == nil ? "deleted" : "wrote", "\(APIFolder.path)/\(change.path)")
            }
        } catch {
            FileHandle.standardError.write(Data("\(error)\n".utf8))
            exit(1)
        }
    }
}

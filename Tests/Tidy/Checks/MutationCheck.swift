/// Known bugs are compiled only with the trait `Mutations`: their module is a dependency only under this trait, and code that uses it is within `#if
/// Mutations`.
enum MutationCheck {
    static let name = "Mutations"
    private static let names = [name, "hasMutation", "hasMutationWithoutMask", "mutationIgnoresInvariants"]

    static func violations(in repository: Repository) -> [String] {
        repository.files.flatMap(sites) + manifestViolations(in: repository.manifest)
    }

    /// Returns the lines outside of `#if Mutations` that use a name of the module, in files that programs are built from.
    private static func sites(in file: SourceFile) -> [String] {
        guard file.folders.first != "Tests" || file.module != nil, file.module != name,
            names.contains(where: file.code.holds)
        else { return [] }
        var conditions: [Bool] = []
        return file.codeLines.enumerated().compactMap { number, line in
            let words = line.split(separator: " ")
            switch words.first {
            case "#if": conditions.append(words.dropFirst() == [name[...]])
            case "#else", "#elseif": conditions[conditions.count - 1] = false
            case "#endif": conditions.removeLast()
            default:
                let isSite = line.identifiers.contains { names.contains(String($0)) }
                return isSite && !conditions.contains(true) ? "\(file.path):\(number + 1) is outside #if \(name)" : nil
            }
            return nil
        }
    }

    static func manifestViolations(in manifest: String) -> [String] {
        Manifest(manifest).targets.filter { $0.dependencies.contains(name) && $0.name != "MutationsTests" }
            .map { "\($0.name) depends on \(name) without its trait" }
    }
}

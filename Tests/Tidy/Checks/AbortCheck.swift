/// Code that handles a request never stops the member: it returns `ServiceHost.unexpected`.
enum AbortCheck {
    private static let aborts = ["unreachable(", "invariant(", "fatalError(", "precondition", "assert("]
    private static let folders =
        ModuleLayers.services + ["Server/Clients", "Server/JSON", "Server/Health", "Server/Web"]
    /// It aborts only if a service or a route is missing from the fixed list, whatever a request contains.
    private static let exempt = "Sources/Member/ServiceCore/ServiceTable.swift"

    static func violations(in repository: Repository) -> [String] {
        repository.sources.flatMap { file in
            guard file.path != exempt, folders.contains(where: { file.path.hasPrefix("Sources/Member/\($0)/") }) else {
                return [String]()
            }
            return file.codeLines.enumerated().flatMap { number, line in
                aborts.filter { line.contains($0) }.map { "\(file.path):\(number + 1) can abort with \($0)" }
            }
        }
    }
}

/// Every module has a documentation page that describes the module and its constraints.
enum DocumentationCheck {
    static let charactersMin = 300
    /// Accepted headings for constraints: the word for new text, and that of pages that have not been changed yet.
    private static let constraints = ["constraints", "may never"]

    static func violations(in repository: Repository) -> [String] {
        repository.modules.flatMap { violations(of: $0, page: repository.pages[$0]) }
    }

    private static func violations(of module: String, page: String?) -> [String] {
        guard let page else { return ["\(module) has no page \(module).docc/\(module).md"] }
        var violations: [String] = []
        if !page.hasPrefix("# ``\(module)``\n") { violations.append("\(module)'s page does not start with its title") }
        if page.count < charactersMin { violations.append("\(module)'s page says next to nothing") }
        let headings = page.byLine.filter { $0.hasPrefix("#") }.map { $0.lowercased() }
        if !headings.contains(where: { heading in constraints.contains(where: heading.holds) }) {
            violations.append("\(module)'s page has no heading \"Constraints\"")
        }
        return violations
    }
}

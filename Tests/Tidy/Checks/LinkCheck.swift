import Foundation

/// Relative links in the README and the manual lead to an existing file and heading.
enum LinkCheck {
    private static let manual = "Sources/Manual/"

    /// - Parameter exists: whether the repository has a file or folder at this path.
    static func violations(in repository: Repository, exists: (String) -> Bool) -> [String] {
        let pages = repository.articles.filter { $0.key == "README.md" || $0.key.hasPrefix(manual) }
        return pages.sorted { $0.key < $1.key }.flatMap { page, text in
            links(in: text).compactMap { link in
                broken(link, from: page, exists: exists) { repository.articles[$0] }
                    .map { "\(page) links to \(link): \($0)" }
            }
        }
    }

    /// Returns what is wrong with a link; nil if it is valid.
    private static func broken(
        _ link: String, from page: String, exists: (String) -> Bool, text: (String) -> String?
    ) -> String? {
        let parts = link.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard let path = resolve(parts[0], from: page) else { return "it leads out of the repository" }
        guard exists(path) else { return "there is no \(path)" }
        guard parts.count == 2, let text = text(path) else { return nil }
        return anchors(in: text).contains(parts[1]) ? nil : "\(path) has no such heading"
    }

    /// Returns the path within the repository; nil if it is outside.
    private static func resolve(_ link: String, from page: String) -> String? {
        guard !link.isEmpty else { return page }
        var folders = page.split(separator: "/").dropLast()
        for part in link.split(separator: "/") where part != "." {
            guard part == ".." else {
                folders.append(part)
                continue
            }
            guard folders.popLast() != nil else { return nil }
        }
        return folders.joined(separator: "/")
    }

    /// Returns the targets of links without a scheme, in order.
    static func links(in text: String) -> [String] {
        prose(of: text).flatMap { line in
            withoutCode(line).components(separatedBy: "](").dropFirst().compactMap { rest in
                let target = rest.prefix { $0 != ")" && $0 != " " }
                return target.contains(":") ? nil : String(target)
            }
        }
    }

    /// Returns the anchors that GitHub creates for a page's headings.
    static func anchors(in text: String) -> Set<String> {
        var anchors: Set<String> = []
        for line in prose(of: text) where line.hasPrefix("#") {
            let title = line.drop { $0 == "#" }.trimmingCharacters(in: .whitespaces).lowercased()
            let name = String(
                title.compactMap { letter -> Character? in
                    if letter == " " { return "-" }
                    return letter.isLetter || letter.isNumber || letter == "-" || letter == "_" ? letter : nil
                })
            var (anchor, count) = (name, 0)
            while !anchors.insert(anchor).inserted {
                count += 1
                anchor = "\(name)-\(count)"
            }
        }
        return anchors
    }

    /// Returns the lines outside of code blocks.
    private static func prose(of text: String) -> [Substring] {
        var isCode = false
        return text.byLine.filter { line in
            guard line.drop(while: { $0 == " " }).hasPrefix("```") else { return !isCode }
            isCode.toggle()
            return false
        }
    }

    private static func withoutCode(_ line: Substring) -> String {
        line.split(separator: "`", omittingEmptySubsequences: false).enumerated().filter { $0.offset % 2 == 0 }
            .map { String($0.element) }.joined(separator: "`")
    }
}

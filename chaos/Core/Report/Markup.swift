/// Builds HTML and SVG. Texts and attributes are escaped.
struct Markup {
    private(set) var text = ""

    mutating func element(
        _ name: String, _ attributes: KeyValuePairs<String, String> = [:], _ body: (inout Markup) -> Void = { _ in }
    ) {
        text += "<\(name)"
        for (key, value) in attributes { text += " \(key)=\"\(Self.escaped(value))\"" }
        text += ">"
        body(&self)
        text += "</\(name)>\n"
    }

    mutating func element(_ name: String, _ attributes: KeyValuePairs<String, String>, _ words: String) {
        element(name, attributes) { $0.emit(words) }
    }

    mutating func element(_ name: String, _ words: String) { element(name, [:], words) }

    /// A table that is wider than the window scrolls by itself.
    mutating func table(style: String = "", _ rows: (inout Markup) -> Void) {
        element("div", ["class": "scrolls"]) { $0.element("table", ["class": style], rows) }
    }

    mutating func emit(_ words: String) { text += Self.escaped(words) }

    /// Adds a tag without an end tag, such as `!doctype html`.
    mutating func tag(_ words: String) { text += "<\(words)>\n" }

    /// Adds markup without escaping it.
    mutating func embed(_ markup: String) { text += markup }

    private static func escaped(_ words: String) -> String {
        var result = ""
        for scalar in words.unicodeScalars {
            switch scalar {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "\"": result += "&quot;"
            case "\n": result += "\n"
            case "\u{0}"..<"\u{20}", "\u{7F}"..."\u{9F}": result += "\u{FFFD}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}

extension Markup {
    /// Returns a self-contained HTML page with the result at the top.
    ///
    /// - Parameters:
    ///   - runResult: the result in one to three words.
    ///   - title: the subject of the page.
    static func page(
        _ runResult: String, _ verdict: Verdict, about title: String, _ content: (inout Markup) -> Void
    ) -> String {
        var page = Markup()
        page.tag("!doctype html")
        page.element("html", ["lang": "en"]) { page in
            page.element("head") { page in
                page.tag("meta charset=\"utf-8\"")
                page.tag("meta name=\"viewport\" content=\"width=device-width\"")
                page.element("title", "\(runResult): \(title)")
                page.element("style") { $0.embed(Report.style) }
            }
            page.element("body") { page in
                page.element("header", ["class": verdict.style]) { page in
                    page.element("h1", runResult)
                    page.element("p", title)
                }
                content(&page)
            }
        }
        return page.text
    }
}

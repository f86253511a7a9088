import TestKit
import Testing

@testable import Coordination

/// Reserved words, and names that are displayed as others.
@Suite struct UniqueWordTests {
    private func rejection(_ name: String, _ steps: NamingPolicy.Steps = [.unicode, .lookalike], reserved: String = "")
        -> String?
    {
        do throws(NamingPolicy.Failure) {
            _ = try NamingPolicy(steps: steps, reserved: Array(reserved.utf8)).admitted(Array(name.utf8))
            return nil
        } catch {
            return error.reason
        }
    }

    @Test("a reserved word is normalized as a claim is")
    func asTyped() {
        expectEqual(rejection("Admin", .lowercase, reserved: "Admin"), "is a reserved word")
        expectEqual(
            rejection("noreply@A.com", [.email, .withoutDots], reserved: "no.reply@a.COM"), "is a reserved word")
        expectNil(rejection("admin", [], reserved: "Admin"))
    }

    @Test(
        "a reserved word counts in every mix of capital and small letters, in every script",
        arguments: [
            ("site-info", "Site-lnfo"), ("mississippi", "mlssisslppi"), ("\u{ED}dolo", "\u{13A}dolo"),
            // Cyrillic and Greek words whose capitals look like Latin letters.
            ("\u{43D}\u{43E}\u{432}\u{430}", "HOBA"), ("\u{3BD}\u{3B9}\u{3BA}\u{3B7}", "NIKH"),
        ])
    func capitals(word: String, imitation: String) {
        expectEqual(rejection(imitation, reserved: "other\n" + word), "looks like a reserved word")
    }

    @Test(
        "letters do not become equal through the capitals of other scripts",
        arguments: [("van", "nan"), ("sun", "fun"), ("oat", "cat"), ("mall", "mail")])
    func otherWords(word: String, name: String) { expectNil(rejection(name, reserved: word)) }

    @Test(
        "a name that is displayed as another one, or as nothing, is rejected",
        arguments: [
            "\u{202E}nimda", "\u{2067}12 34", "ann\u{200F}", "\u{2800}", "ad\u{3164}min", "admi\u{307}n", "\u{301}",
            "jos\u{E9}\u{301}", "ann  lee", "\u{E000}", "\u{5E1}\u{5D5}", "1\u{5D0}",
        ])
    func display(name: String) { #expect(rejection(name) != nil) }

    @Test(
        "real names are granted",
        arguments: [
            "\u{130}smail", "Ann Lee", "Nguy\u{1EC5}n", "\u{5D3}\u{5D5}\u{5D3}7", "\u{645}\u{62D}\u{645}\u{62F}",
            "\u{639}\u{644}\u{6CC}\u{200C}\u{631}\u{636}\u{627}", "\u{905}\u{930}\u{94D}\u{91C}\u{941}\u{928}",
            "\u{AE40}\u{CCA0}\u{C218}",
        ])
    func realNames(name: String) { expectNil(rejection(name)) }
}

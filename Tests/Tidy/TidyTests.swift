import Foundation
import TestKit
import Testing

@Suite struct TidyTests {
    /// Loaded once for all tests.
    private static let own = Result { try Repository.own() }
    private let repository: Repository

    init() throws { repository = try Self.own.get() }

    @Test("the repository was found, with its sources and its targets")
    func isThere() {
        #expect(repository.sources.count > 10)
        #expect(repository.modules.contains("Bytes"))
        expectTrue(Manifest(repository.manifest).targets.contains { $0.name == "EtcdAPI" && !$0.dependencies.isEmpty })
    }

    @Test("cores import no system modules, and all imports follow the module layers")
    func imports() { expectEqual(ImportCheck.violations(in: repository), []) }

    @Test("each layer imports only the layers below it")
    func layers() { expectEqual(LayerCheck.violations(in: repository), []) }

    @Test("simulated code uses only the clocks and randomness that a seed decides")
    func ambient() { expectEqual(AmbientCheck.violations(in: repository), []) }

    @Test("code that handles a request cannot abort")
    func aborts() { expectEqual(AbortCheck.violations(in: repository), []) }

    @Test("the sources contain no leftovers of unfinished work")
    func leftovers() { expectEqual(LeftoverCheck.violations(in: repository), []) }

    @Test("no test asserts an upper bound on wall-clock time")
    func elapsedTime() { expectEqual(ElapsedTimeCheck.violations(in: repository), []) }

    @Test("no test of a server waits behind tests that compute")
    func ownThreads() { expectEqual(OwnThreadCheck.violations(in: repository), []) }

    @Test("no file is longer than 500 lines")
    func sizes() { expectEqual(SizeCheck.violations(in: repository), []) }

    @Test("every module has a page with an overview and constraints, and every file is referenced")
    func pagesAndReferences() {
        let violations =
            DocumentationCheck.violations(in: repository) + ReferenceCheck.violations(in: repository)
        expectEqual(violations, [])
    }

    @Test("code that the documentation shows is compiled")
    func snippets() {
        expectEqual(SnippetCheck.violations(in: repository), [])
        expectEqual(SnippetCheck.snippets(in: "a\n```swift\nimport A\nb()\n```\nc"), ["b()"])
    }

    @Test("pages refer to what exists")
    func pageReferences() { expectEqual(PageCheck.violations(in: repository), []) }

    @Test("the top level holds what belongs there")
    func topLevel() { expectEqual(TopLevelCheck.violations(in: repository), []) }
}

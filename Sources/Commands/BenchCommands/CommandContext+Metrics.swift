internal import CommandCore
internal import Holdfast

extension CommandContext {
    /// The value of a metric without labels; nil if the member does not have it.
    func metric(_ name: String, of endpoint: String) async throws -> Double? {
        let start = "\(name) ".utf8
        let page = try await withClient(of: [endpoint]) { try await $0.page("/metrics") }
        let line = page.split(separator: UInt8(ascii: "\n")).first { $0.starts(with: start) }
        return line.flatMap { Double(String(decoding: $0.dropFirst(start.count), as: UTF8.self)) }
    }
}

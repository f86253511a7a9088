internal import LinuxSystem
internal import Observability

/// Times of certificates, in seconds since 1970.
enum SetupTime {
    static var now: Int64 { Int64(Clocks.realtime() / 1_000_000_000) }

    static func text(_ time: Int64) -> String {
        Timestamp(millisecondsSince1970: time * 1_000).text.replacing(".000Z", with: "Z")
    }

    static func day(_ time: Int64) -> Substring { text(time).prefix(10) }
}

/// A time in RFC 3339 format, in UTC with milliseconds.
public struct Timestamp: Hashable, Sendable {
    /// May be negative: a wrong system clock must not stop the server.
    public var millisecondsSince1970: Int64

    public init(millisecondsSince1970: Int64) { self.millisecondsSince1970 = millisecondsSince1970 }

    /// Reads a time of RFC 3339, such as `2026-03-01T12:00:00Z` or `2026-03-01 13:00:00.250+01:00`. Nil for other text and for dates that do not exist.
    public init?(_ text: String) {
        var rest = Array(text.uppercased().utf8)[...]
        func number(digits: Int, then separators: String = "") -> Int64? {
            let part = rest.prefix(digits)
            guard part.count == digits, part.allSatisfy({ (0x30...0x39).contains($0) }) else { return nil }
            rest.removeFirst(digits)
            guard separators.isEmpty || rest.popFirst().map(separators.utf8.contains) == true else { return nil }
            return part.reduce(0) { $0 * 10 + Int64($1 - 0x30) }
        }
        guard let year = number(digits: 4, then: "-"), let month = number(digits: 2, then: "-"),
            let day = number(digits: 2, then: "T "), let hour = number(digits: 2, then: ":"), hour < 24,
            let minute = number(digits: 2, then: ":"), minute < 60, let second = number(digits: 2), second <= 60
        else { return nil }
        var milliseconds = ((hour * 60 + minute) * 60 + second) * 1_000
        if rest.first == UInt8(ascii: ".") {
            let fraction = rest.dropFirst().prefix { (0x30...0x39).contains($0) }
            guard !fraction.isEmpty else { return nil }
            milliseconds += zip(fraction, [100, 10, 1]).reduce(0) { $0 + Int64($1.0 - 0x30) * $1.1 }
            rest.removeFirst(fraction.count + 1)
        }
        let zone = rest.popFirst()
        if zone != UInt8(ascii: "Z") {
            guard zone == UInt8(ascii: "+") || zone == UInt8(ascii: "-"), let hours = number(digits: 2, then: ":"),
                hours < 24,
                let minutes = number(digits: 2), minutes < 60
            else { return nil }
            milliseconds += (zone == UInt8(ascii: "+") ? -1 : 1) * (hours * 60 + minutes) * 60_000
        }
        // The inverse of `civil`.
        let (yearFromMarch, monthFromMarch) = (month <= 2 ? year - 1 : year, (month + 9) % 12)
        let leapDays =
            yearFromMarch.flooredQuotient(4) - yearFromMarch.flooredQuotient(100) + yearFromMarch.flooredQuotient(400)
        let days = yearFromMarch * 365 + leapDays + (153 * monthFromMarch + 2) / 5 + day - 1 - 719_468
        guard rest.isEmpty, Self.civil(days) == (year, month, day) else { return nil }
        millisecondsSince1970 = days * Self.millisecondsPerDay + milliseconds
    }

    public var text: String {
        var bytes: [UInt8] = []
        append(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    private static let millisecondsPerDay: Int64 = 86_400_000
    /// The number of days in 400 years, after which the calendar repeats.
    private static let daysPerEra: Int64 = 146_097

    /// The first millisecond of the year 0000 and the last of 9999, because years have four digits. Times outside this range are clamped.
    private static let range: ClosedRange<Int64> = -62_167_219_200_000...253_402_300_799_999

    func append(to bytes: inout [UInt8]) {
        let moment = min(max(millisecondsSince1970, Self.range.lowerBound), Self.range.upperBound)
        let day = moment.flooredQuotient(Self.millisecondsPerDay)
        let milliseconds = moment - day * Self.millisecondsPerDay
        let (year, month, dayOfMonth) = Self.civil(day)
        bytes.append(digits: year, width: 4)
        bytes.append(UInt8(ascii: "-"))
        bytes.append(digits: month, width: 2)
        bytes.append(UInt8(ascii: "-"))
        bytes.append(digits: dayOfMonth, width: 2)
        bytes.append(UInt8(ascii: "T"))
        bytes.append(digits: milliseconds / 3_600_000, width: 2)
        bytes.append(UInt8(ascii: ":"))
        bytes.append(digits: milliseconds / 60_000 % 60, width: 2)
        bytes.append(UInt8(ascii: ":"))
        bytes.append(digits: milliseconds / 1000 % 60, width: 2)
        bytes.append(UInt8(ascii: "."))
        bytes.append(digits: milliseconds % 1000, width: 3)
        bytes.append(UInt8(ascii: "Z"))
    }

    /// Returns the date of a day, counted from 1970-01-01.
    ///
    /// The calculation lets years begin in March. The leap day is then the last day of a year, and the months before it follow a pattern of 153 days
    /// per five months.
    private static func civil(_ day: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let daysFromYearZero = day + 719_468
        let era = daysFromYearZero.flooredQuotient(daysPerEra)
        let dayOfEra = daysFromYearZero - era * daysPerEra
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthFromMarch = (5 * dayOfYear + 2) / 153
        let dayOfMonth = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
        let month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
        return (yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, dayOfMonth)
    }
}

extension Int64 {
    fileprivate func flooredQuotient(_ divisor: Int64) -> Int64 {
        let (quotient, remainder) = quotientAndRemainder(dividingBy: divisor)
        return remainder < 0 ? quotient - 1 : quotient
    }
}

extension [UInt8] {
    fileprivate mutating func append(digits number: Int64, width: Int) {
        let digits = Array(String(number).utf8)
        append(contentsOf: repeatElement(UInt8(ascii: "0"), count: Swift.max(0, width - digits.count)))
        append(contentsOf: digits)
    }
}

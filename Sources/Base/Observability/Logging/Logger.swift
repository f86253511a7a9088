/// Writes one line per event for operators. Pass loggers as values; there is no global logger.
///
/// Messages are constants and all variable data is in fields. So lines are easy to search, and no external text can look like a message.
/// An event below ``level`` costs one comparison, because its fields are not evaluated.
public struct Logger: Sendable {
    /// The lowest level that is written. At ``Level/debug``, lines include the contents of ``LogValue/bytes(_:)``.
    public var level: Level
    /// The part of the server that writes the lines.
    public var component: String
    /// Fields that every line contains, before its own fields.
    public var context: [LogField]

    private let format: Format
    private let now: @Sendable () -> Int64
    private let sink: @Sendable ([UInt8]) -> Void

    /// - Parameters:
    ///   - now: Returns the milliseconds since 1970-01-01T00:00:00Z; called once per line.
    ///   - sink: Receives each line with its newline. Called on the logging thread, so it must not block for long.
    public init(
        component: String,
        level: Level = .info,
        format: Format = .text,
        context: [LogField] = [],
        now: @escaping @Sendable () -> Int64,
        sink: @escaping @Sendable ([UInt8]) -> Void
    ) {
        self.component = component
        self.level = level
        self.format = format
        self.context = context
        self.now = now
        self.sink = sink
    }

    /// Returns this logger for another part of the server, with additional fields in every line.
    public func scoped(to component: String, _ fields: KeyValuePairs<StaticString, LogValue> = [:]) -> Logger {
        var logger = self
        logger.component = component
        logger.context += fields.map(LogField.init)
        return logger
    }

    /// Logs details that help to find a bug.
    @inlinable
    public func debug(
        _ message: StaticString, _ fields: @autoclosure () -> KeyValuePairs<StaticString, LogValue> = [:]
    ) {
        if level <= .debug { write(.debug, message, fields()) }
    }

    /// Logs an expected event.
    @inlinable
    public func info(
        _ message: StaticString, _ fields: @autoclosure () -> KeyValuePairs<StaticString, LogValue> = [:]
    ) {
        if level <= .info { write(.info, message, fields()) }
    }

    /// Logs a problem that the server handles, but that an operator should check.
    @inlinable
    public func warn(
        _ message: StaticString, _ fields: @autoclosure () -> KeyValuePairs<StaticString, LogValue> = [:]
    ) {
        if level <= .warn { write(.warn, message, fields()) }
    }

    /// Logs a problem that the server cannot handle.
    @inlinable
    public func error(
        _ message: StaticString, _ fields: @autoclosure () -> KeyValuePairs<StaticString, LogValue> = [:]
    ) {
        if level <= .error { write(.error, message, fields()) }
    }

    @usableFromInline
    func write(_ level: Level, _ message: StaticString, _ fields: KeyValuePairs<StaticString, LogValue>) {
        let line = LogLine(
            time: Timestamp(millisecondsSince1970: now()), level: level, component: component, message: message,
            fields: context + fields.map(LogField.init), showsBytes: self.level == .debug)
        switch format {
        case .text: sink(line.text)
        case .json: sink(line.json)
        }
    }
}

extension Logger {
    /// The severity of an event, in ascending order.
    public enum Level: UInt8, Comparable, CaseIterable, Sendable {
        case debug
        case info
        case warn
        case error

        /// The name in log lines and in the configuration.
        public var name: String {
            switch self {
            case .debug: "debug"
            case .info: "info"
            case .warn: "warn"
            case .error: "error"
            }
        }

        /// Returns the level with that name, or nil.
        public init?(name: some StringProtocol) {
            guard let level = Self.allCases.first(where: { $0.name == name }) else { return nil }
            self = level
        }

        @inlinable
        public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    }

    /// The format of log lines.
    public enum Format: String, CaseIterable, Sendable {
        /// `2026-11-21T02:50:35.123Z info raft: became leader term=5`
        case text
        /// One JSON object per line.
        case json
    }
}

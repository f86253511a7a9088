internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// Formats a watch event in all output formats.
struct ChangeText {
    private let name: String
    private let change: WatchEvent
    private let current: Holdfast.KeyValue?
    private let previous: Holdfast.KeyValue?
    private let notation: ByteNotation

    init(_ change: WatchEvent, _ notation: ByteNotation) {
        self.change = change
        self.notation = notation
        switch change {
        case .put(let keyValue, let previous): (name, current, self.previous) = ("PUT", keyValue, previous)
        case .deleted(_, _, let previous): (name, current, self.previous) = ("DELETE", nil, previous)
        }
    }

    /// The format of etcdctl: the kind of event, the previous key and value if known, and the current ones.
    var lines: Lines {
        var lines = Lines(name)
        if let previous { lines.add(notation.lines([previous])) }
        lines.add(notation.writeKey(change.key.bytes))
        lines.add(notation.write(current?.value.bytes ?? []))
        return lines
    }

    /// The JSON for a response with only this event. `holdfast` adds the event's members next to etcdctl's list.
    func json(in context: CommandContext, _ response: WatchResponse) -> JSONValue {
        context.json(response.json, adding: members)
    }

    var members: [(name: String, value: JSONValue)] {
        let keyValue =
            current.map { JSONValue($0) }
            ?? .members(["key": .bytes(change.key.bytes), "mod_revision": .number(change.revision.number)])
        return [("type", .text(name)), ("kv", keyValue)] + (previous.map { [("prev_kv", JSONValue($0))] } ?? [])
    }

    var table: TextTable {
        TextTable(
            ["event", "key", "value", "revision"],
            [
                [
                    name, notation.text(key: change.key.bytes), notation.text(current?.value.bytes ?? []),
                    "\(change.revision)",
                ]
            ])
    }

    /// The event as an etcd message.
    var event: Event {
        let deleted = EtcdAPI.KeyValue(key: change.key.bytes, modRevision: change.revision.number)
        return Event(
            type: current == nil ? .delete : .put, kv: current?.message ?? deleted,
            prevKV: previous?.message)
    }

    /// The size limit for one variable. Linux rejects longer ones (`MAX_ARG_STRLEN` is 32 pages).
    private static let variableBytesMax = 120_000

    /// The environment variables for a program that is run for the event: `HOLDFAST_…`, and those of etcdctl with its quoting.
    ///
    /// - Parameter revision: the store's revision in the response with the event.
    func variables(at revision: Revision) -> [String: String] {
        var variables = ["HOLDFAST_EVENT": name, "HOLDFAST_REVISION": "\(change.revision)"]
        variables["HOLDFAST_KEY"] = variable(change.key.bytes)
        variables["HOLDFAST_VALUE"] = current.flatMap { variable($0.value.bytes) }
        let quoted = [
            "ETCD_WATCH_REVISION": "\(revision)", "ETCD_WATCH_EVENT_TYPE": "\"\(name)\"",
            "ETCD_WATCH_KEY": Escapes.quoted(change.key.bytes),
            "ETCD_WATCH_VALUE": Escapes.quoted(current?.value.bytes ?? []),
        ]
        return variables.merging(quoted.filter { $0.value.utf8.count <= Self.variableBytesMax }) { own, _ in own }
    }

    /// Nil if a variable cannot hold the text unchanged.
    private func variable(_ bytes: [UInt8]) -> String? {
        let written = notation.write(bytes)
        guard written.count <= Self.variableBytesMax, !written.contains(0) else { return nil }
        return String(validating: written, as: UTF8.self)
    }
}

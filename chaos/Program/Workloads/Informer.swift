internal import Holdfast
internal import ChaosCore

/// Maintains a copy of all objects, like a Kubernetes controller: it lists them and then watches for changes. It lists them again if the history that
/// it needs was compacted.
struct Informer {
    private static let range = KeyRange.prefix(Key(MirrorGenerator.keyPrefix))

    private let number: Int
    private let client: HoldfastClient
    private let recorder: HistoryRecorder
    private var plan: NotifierGenerator
    private var objects: [String: StoredVersion] = [:]
    /// The revision of the copy; nil if the objects must be listed.
    private var revision: Revision?

    init(_ number: Int, _ client: HoldfastClient, _ context: WorkloadContext) {
        (self.number, self.client, recorder) = (number, client, context.recorder)
        plan = NotifierGenerator(seed: context.seed, client: number)
    }

    /// Returns when the copy contains the object that is created last.
    mutating func run() async throws {
        while objects[MirrorGenerator.endKey] == nil {
            let stretch = plan.next()
            do {
                try await listen(stretch.batches)
                try await Task.sleep(for: recorder.isStopping ? .zero : stretch.nap)
                if stretch.isLast { revision = nil }
            } catch let error as HoldfastError where error.code == .compacted {
                revision = nil
            } catch let error as HoldfastError where [.unavailable, .timedOut].contains(error.code) {
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }

    private mutating func listen(_ batches: Int) async throws {
        guard let revision else {
            let start = recorder.now
            return try await client.withListAndWatch(of: Self.range) { snapshot, changes in
                objects = Dictionary(
                    uniqueKeysWithValues: snapshot.content.map { ($0.key.description, StoredVersion($0)) })
                self.revision = snapshot.revision
                note(since: start, isRead: true)
                try await follow(changes, batches)
            }
        }
        try await client.withWatch(of: Self.range, after: revision) { try await follow($0, batches) }
    }

    private mutating func follow(_ changes: WatchEvents, _ batches: Int) async throws {
        guard objects[MirrorGenerator.endKey] == nil else { return }
        var rest = batches
        for try await batch in changes {
            for change in batch.events {
                switch change {
                case .put(let found, _): objects[found.key.description] = StoredVersion(found)
                case .deleted(let key, _, _): objects[key.description] = nil
                }
            }
            let before = revision?.number ?? 0
            revision = batch.revision
            rest -= 1
            let isOver = rest <= 0 || objects[MirrorGenerator.endKey] != nil
            let every = NotifierGenerator.revisionsPerNote
            if isOver || before / every < batch.revision.number / every { note(since: recorder.now, isRead: false) }
            if isOver { return }
        }
    }

    private func note(since start: UInt64, isRead: Bool) {
        let copy = objects.values.sorted { $0.key < $1.key }
        recorder.note(number, since: start, .copied(copy, revision: revision?.number ?? 0, isRead: isRead))
    }
}

extension StoredVersion {
    fileprivate init(_ found: KeyValue) {
        self.init(
            revision: found.modified.number, key: found.key.description, value: found.value.description,
            version: found.version, createRevision: found.created.number)
    }
}

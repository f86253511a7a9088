internal import ChildPrograms
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON
internal import LinuxSystem
internal import Synchronization

/// `watch`: prints changes of keys, or runs a program for each.
package struct WatchCommand: ResponseCommand, SupervisingCommand {
    private static let revision = Flag(
        "rev", .number(in: 0...Int.max), "start with the changes of this revision (default: only new changes)")
    private static let isInteractive = Flag(
        "interactive", letter: "i",
        "read commands from standard input: `watch KEY --prefix` starts another watch, `progress` prints the revision that each has reached"
    )
    private static let reportsProgress = Flag(
        "progress-notify", "also print the revision up to which all changes were received, when the member reports it")

    package static let entry = CommandEntry(
        "watch", ["[KEY]", "[END]"], child: .perhaps, "print changes of keys, or run a program for each change",
        details: """
            With END, watches all keys from KEY up to, but not including, END. Prints each change once and in order, even if members fail meanwhile. It ends with Ctrl-C, or when the program fails: it then prints the revision
            from which to continue, and exits with the program's exit code. The program's environment has
              HOLDFAST_EVENT      PUT or DELETE
              HOLDFAST_KEY        the key, and HOLDFAST_VALUE its new value; --hex and --base64 apply
              HOLDFAST_REVISION   the revision of the change
            and the variables of etcdctl: ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and ETCD_WATCH_VALUE, in quotes, and ETCD_WATCH_REVISION.
            If a variable cannot hold the value, because it has a zero byte or more than 120000 bytes, HOLDFAST_VALUE is not set: read it with `holdfast get KEY --rev N`.
            Without KEY, watches the keys that ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END name.
            """,
        flags: [
            KeySelection.prefix, KeySelection.fromKey, revision, PutCommand.previous, isInteractive, reportsProgress,
        ],
        examples: [
            .init("watch config/ --prefix", "new changes of all keys that begin with config/"),
            .init("watch config/ --prefix --rev 42", "the same, including past changes since revision 42"),
            .init(
                "watch config/proxy -- sh -c 'echo \"$HOLDFAST_VALUE\" > proxy.conf'",
                "write the value to a file after each change"),
        ]
    ) { line throws(UsageError) in try WatchCommand(line) }

    /// The range and options of one watch.
    private struct Watch: Sendable {
        /// Nil if environment variables contain the range.
        var range: KeyRange?
        /// Events up to this revision are skipped; nil to start with the next change.
        var after: Revision?
        var wantsPrevious: Bool
        var child: [String]

        init(_ line: ParsedArguments) throws(UsageError) {
            range = line.words.isEmpty ? nil : try KeySelection(line).range
            after = try line.value(of: WatchCommand.revision).flatMap { $0 > 0 ? Revision(Int64($0 - 1)) : nil }
            wantsPrevious = try line.has(PutCommand.previous)
            child = line.child
        }
    }

    private let watch: Watch
    private let line: ParsedArguments
    private let isInteractive: Bool
    private let reportsProgress: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        self.line = line
        watch = try Watch(line)
        isInteractive = try line.has(Self.isInteractive)
        reportsProgress = try line.has(Self.reportsProgress)
        guard !isInteractive || line.words.isEmpty else {
            throw line.problem("KEY cannot be used with --interactive")
        }
    }

    /// A line of the interactive mode may name a program.
    package var runsPrograms: Bool { isInteractive || !watch.child.isEmpty }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard runsPrograms else {
            return try await context.withClient { try await follow(watch, nil, $0, context, as: RunningWatch()) }
        }
        return try await SupervisedProgram(holdingNothing: watch.child).run(in: context) { runner, client in
            guard !isInteractive else { return try await ask(runner, client, context).rawValue }
            return try await follow(watch, runner, client, context, as: RunningWatch()).rawValue
        }
    }

    private func follow(
        _ watch: Watch, _ runner: ProgramRunner?, _ client: HoldfastClient, _ context: CommandContext,
        as running: RunningWatch
    ) async throws -> ExitCode {
        let range = try watch.range ?? rangeOfEnvironment(context)
        return try await client.withWatch(of: range, after: watch.after, withPrevious: watch.wantsPrevious) {
            changes in
            running.start(changes)
            for try await batch in changes {
                guard !batch.events.isEmpty else {
                    if running.takeProgressRequest() || reportsProgress {
                        try context.write(Lines("progress notify: \(batch.revision)"))
                    }
                    continue
                }
                let header = changes.header
                if watch.child.isEmpty || context.dialect == .etcdctl { try show(batch, header, context) }
                guard let runner, !watch.child.isEmpty else { continue }
                for change in batch.events {
                    let revision = Revision(header?.revision ?? batch.revision.number)
                    if let failure = try await run(watch.child, for: change, at: revision, runner, context) {
                        return failure
                    }
                }
            }
            return .done
        }
    }

    private func rangeOfEnvironment(_ context: CommandContext) throws(UsageError) -> KeyRange {
        guard let key = context.environment["ETCDCTL_WATCH_KEY"], !key.isEmpty else {
            throw line.problem("missing KEY")
        }
        var line = line
        line.words = [key] + (context.environment["ETCDCTL_WATCH_RANGE_END"].map { $0.isEmpty ? [] : [$0] } ?? [])
        return try KeySelection(line).range
    }

    /// Prints events. In JSON, `holdfast` prints one object for each event, etcdctl one for each response.
    private func show(
        _ batch: WatchEventBatch, _ header: ResponseHeader?, _ context: CommandContext
    ) throws(OutputClosed) {
        let texts = batch.events.map { ChangeText($0, context.notation) }
        let isWhole =
            context.dialect == .etcdctl || context.options.format == .fields || context.options.format == .protobuf
        for group in isWhole ? [texts] : texts.map({ [$0] }) {
            let response = WatchResponse(header: header, events: group.map(\.event))
            var lines = Lines()
            for text in group { lines.add(text.lines) }
            guard context.options.format == .json else {
                try context.show(response, lines, table: group[0].table)
                continue
            }
            var json = Lines()
            json.add((isWhole ? response.json : group[0].json(in: context, response)).encoded)
            try context.write(json)
        }
    }

    /// Runs the program for one event. Returns its exit code if it failed, otherwise nil.
    private func run(
        _ child: [String], for change: WatchEvent, at revision: Revision, _ runner: ProgramRunner,
        _ context: CommandContext
    ) async throws -> ExitCode? {
        let variables = ChangeText(change, context.options.notation).variables(at: revision)
        let code = ExitCode(rawValue: try await runner.runWithoutSession(child, variables: variables))
        guard code != .done else { return nil }
        context.note(
            "holdfast watch: \(child[0]) exited with code \(code.rawValue). To continue, use --rev \(change.revision)")
        return code
    }

    // MARK: Interactive mode

    /// Reads watch commands from standard input, one per line, and starts them. Returns at the end of the input.
    private func ask(_ runner: ProgramRunner, _ client: HoldfastClient, _ context: CommandContext) async throws
        -> ExitCode
    {
        let (lines, reported) = AsyncStream.makeStream(of: [UInt8].self)
        // At a terminal a person sees an error, and can type the line again. A script would go on without that watch.
        let endsAtError = context.dialect == .holdfast && !context.console.isTerminal(.error)
        let hasFailed = Atomic(false)
        let fail: @Sendable (String) -> Void = { problem in
            context.note("holdfast watch: \(problem)")
            guard endsAtError else { return }
            hasFailed.store(true, ordering: .releasing)
            reported.finish()
        }
        // Uses a thread, because reading blocks, and tasks must not block.
        let reader = try SystemThread(name: "holdfast-input") { [console = context.console] in
            do {
                while let line = try console.readLine() { reported.yield(line) }
            } catch {
                context.note("holdfast watch: \(error)")
                hasFailed.store(true, ordering: .releasing)
            }
            reported.finish()
        }
        var watches: [RunningWatch] = []
        await withTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            for await line in lines where !hasFailed.load(ordering: .acquiring) {
                do throws(UsageError) {
                    let words = try words(line)
                    guard words != ["progress"] else {
                        for running in watches { running.requestProgress() }
                        continue
                    }
                    guard let watch = try parse(words) else { continue }
                    let running = RunningWatch()
                    watches.append(running)
                    group.addTask { await report(watch, runner, client, context, as: running, orElse: fail) }
                } catch {
                    fail(error.problem)
                }
            }
        }
        // After a cancellation or an error the thread may still be blocked in a read, which only the end of the process interrupts.
        guard !hasFailed.load(ordering: .acquiring) else { return .failed }
        if !Task.isCancelled { reader.join() }
        return .done
    }

    /// Runs one of several watches.
    private func report(
        _ watch: Watch, _ runner: ProgramRunner, _ client: HoldfastClient, _ context: CommandContext,
        as running: RunningWatch,
        orElse fail: (String) -> Void
    ) async {
        do {
            _ = try await follow(watch, runner, client, context, as: running)
        } catch {
            if !Task.isCancelled, !(error is CancellationError) {
                fail((error as? HoldfastError)?.message ?? "\(error)")
            }
        }
    }

    private func words(_ text: [UInt8]) throws(UsageError) -> [String] {
        do throws(ScriptWords.Failure) {
            return try ScriptWords.split(text[...])
        } catch {
            throw line.problem("\(error.problem): \(Escapes.quoted(text))")
        }
    }

    private func parse(_ words: [String]) throws(UsageError) -> Watch? {
        guard let name = words.first else { return nil }
        guard name == "watch" else {
            throw line.problem(
                "\(UsageError.quoted(name)): use progress, or watch KEY with the flags of this command")
        }
        let parser = ArgumentParser(commands: [Self.entry], environment: [:])
        guard case .run(_, var parsed) = try parser.parse(words) else { return nil }
        parsed.options = line.options
        return try Watch(parsed)
    }
}

/// A running watch of the `watch` command, and whether a progress notification was requested. With `--interactive` several run at once.
final class RunningWatch: Sendable {
    private struct State {
        /// Nil until the watch has started on a member.
        var changes: WatchEvents?
        var isProgressRequested = false
    }

    private let state = Mutex(State())

    /// Called when the watch has started. Sends a progress request that was made before.
    func start(_ changes: WatchEvents) {
        let isRequested = state.withLock { state in
            state.changes = changes
            return state.isProgressRequested
        }
        if isRequested { changes.requestProgress() }
    }

    func requestProgress() {
        let changes = state.withLock { state in
            state.isProgressRequested = true
            return state.changes
        }
        changes?.requestProgress()
    }

    /// Returns whether progress was requested, and clears the request.
    func takeProgressRequest() -> Bool {
        state.withLock { state in
            defer { state.isProgressRequested = false }
            return state.isProgressRequested
        }
    }
}

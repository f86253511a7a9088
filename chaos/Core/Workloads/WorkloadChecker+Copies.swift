/// Compares the clients' copies of all objects with the members' histories and with the deletions.
extension WorkloadChecker {
    /// The time in which an object version existed. The history contains no versions for deletions, so some ends are known only approximately.
    private struct Stay {
        let version: StoredVersion
        /// The version exists at all revisions below this one.
        var present: Int64
        /// The version does not exist at this revision and above.
        var gone: Int64
        /// The copy that determined one of these limits last.
        var evidence: WorkloadEvent?
    }

    /// Checks that each copy matches the store at its revision, and that no copy goes back in time.
    mutating func checkCopies() {
        checkObjects()
        var rest = stays()[...]
        var stays: [String: Stay] = [:]
        var last: [Int: WorkloadEvent] = [:]
        for event in history.workloadEvents {
            guard let copy = event.copy else { continue }
            if let before = last[event.client], let earlier = before.copy, copy.revision < earlier.revision {
                report(.timeTravel, "client \(event.client) had a copy of a later revision before", [before, event])
            }
            last[event.client] = event
        }
        // After the first error, a copy stays wrong until the client reads everything again.
        var reported: Set<Int> = []
        for event in history.workloadEvents.filter({ $0.copy != nil }).sorted(by: { $0.copyRevision < $1.copyRevision })
        {
            guard let (objects, revision) = event.copy else { continue }
            while let next = rest.first, next.version.revision <= revision {
                rest.removeFirst()
                stays[next.version.key] = next
            }
            guard !reported.contains(event.client) else { continue }
            if let (text, evidence) = compare(objects, of: event, at: revision, with: &stays) {
                reported.insert(event.client)
                report(.wrongCopy, text, [evidence, event].compactMap { $0 })
            }
        }
    }

    /// Returns the first difference. Narrows down ends that are known only approximately, so that two copies cannot contradict each other.
    private func compare(
        _ objects: [StoredVersion], of event: WorkloadEvent, at revision: Int64, with stays: inout [String: Stay]
    ) -> (String, WorkloadEvent?)? {
        var found: Set<String> = []
        for object in objects {
            let text = RegisterChecker.text(object)
            guard let stay = stays[object.key], stay.version == object else {
                let due = stays[object.key].map { RegisterChecker.text($0.version) } ?? "nothing"
                return ("the copy has \(text), but the store had \(due)", nil)
            }
            guard revision < stay.gone else {
                return ("the copy has \(text), which was deleted by revision \(stay.gone)", stay.evidence)
            }
            found.insert(object.key)
        }
        for (key, stay) in stays.sorted(by: { $0.key < $1.key }) where !found.contains(key) && revision < stay.present {
            return ("the copy lacks \(RegisterChecker.text(stay.version))", stay.evidence)
        }
        for (key, stay) in stays where stay.present <= revision && revision < stay.gone {
            if found.contains(key) { stays[key]?.present = revision + 1 } else { stays[key]?.gone = revision }
            stays[key]?.evidence = event
        }
        return nil
    }

    // MARK: Ends

    /// Returns all versions in order, each with its end.
    private mutating func stays() -> [Stay] {
        var deletions: [Int64: (event: WorkloadEvent, revision: Int64)] = [:]
        var doubts: Set<Int64> = []
        for event in history.workloadEvents {
            guard case .deleted(_, let since, let revision) = event.kind else { continue }
            guard let revision else {
                doubts.insert(since)
                continue
            }
            if let before = deletions[since] {
                report(.duplicatedWrite, "it was deleted twice", [before.event, event])
            }
            deletions[since] = (event, revision)
        }
        let last = Set(history.evidence[0].state)
        let finalRevision = history.evidence[0].finalRevision
        var later: [String: StoredVersion] = [:]
        var stays: [Stay] = []
        for version in versions.reversed() {
            let next = later[version.key]
            later[version.key] = version
            let isReplaced = next.map { $0.createRevision == version.createRevision } ?? last.contains(version)
            // For a version that was replaced or still exists, this is the exact end.
            let end = next?.revision ?? (isReplaced ? .max : finalRevision)
            var stay = Stay(version: version, present: isReplaced ? end : version.revision + 1, gone: end)
            if let deletion = deletions[version.revision] {
                if isReplaced || deletion.revision <= version.revision || deletion.revision > end {
                    report(
                        .lostWrite, "\(RegisterChecker.text(version)) was still there after its deletion",
                        [deletion.event])
                }
                (stay.present, stay.gone, stay.evidence) = (deletion.revision, deletion.revision, deletion.event)
            } else if !isReplaced, !doubts.contains(version.revision), !MirrorGenerator.isLeased(version.value) {
                report(
                    .vanished, "no client deleted \(RegisterChecker.text(version)), but it is gone",
                    writers(of: version))
            }
            stays.append(stay)
        }
        return stays.reversed()
    }

    private func writers(of version: StoredVersion) -> [WorkloadEvent] {
        history.workloadEvents.filter {
            $0.kind == .wrote(key: version.key, value: version.value, revision: version.revision)
        }
    }

    /// Deletions leave no version in the history. If members differ in a deletion, their final objects differ.
    private mutating func checkObjects() {
        for member in history.evidence.dropFirst() where member.state != history.evidence[0].state {
            report(.divergence, "m\(member.member) and m\(history.evidence[0].member) have different objects")
        }
    }
}

extension WorkloadEvent {
    fileprivate var copy: (objects: [StoredVersion], revision: Int64)? {
        if case .copied(let objects, let revision, _) = kind { (objects, revision) } else { nil }
    }

    fileprivate var copyRevision: Int64 { copy?.revision ?? 0 }
}

#if Mutations
    internal import Mutations
#endif

/// A topic or a prefix of keys, in one cluster.
package struct CopyPlace: Hashable, Sendable {
    /// The same for a cluster and all its restores and moves.
    var origin: String
    var history: String
    /// Escaped, so that it has no space.
    package var name: String
}

extension CopyPlace {
    /// etcd has no history, so its cluster ID stands for the cluster.
    package init(_ name: String, at cursor: String) {
        let parts = cursor.utf8.split(separator: UInt8(ascii: "-")).map { String(decoding: $0, as: UTF8.self) }
        if parts.count >= 3, parts[0] != "0" {
            self.init(origin: parts.count > 3 ? parts[3] : parts[0], history: parts[0], name: name)
        } else {
            self.init(origin: parts.dropFirst().first ?? "0", history: "0", name: name)
        }
    }
}

/// The places that the data of a copy has come through. The third rule rejects a copy into one of them, which ends circles of any length.
package struct CopyRoute: Hashable, Sendable {
    /// The position of another copy into this one's source. It is written together with its data.
    package struct Feeder {
        let route: CopyRoute
        let written: Int64
        /// Whether it may have written data since.
        let isWriting: Bool

        package init(_ route: CopyRoute, written: Int64, isWriting: Bool = false) {
            (self.route, self.written, self.isWriting) = (route, written, isWriting)
        }
    }

    var places: [CopyPlace]
    /// The source's revision at an explicit start. Where its data had come from until then does not count.
    var accepted: Int64 = 0
    /// The target's history at that start, which says that the target is a separate cluster from others of its origin.
    var acceptedIn = ""

    package init(from source: CopyPlace) { places = [source] }

    /// The route after an explicit start.
    package init(from source: CopyPlace, at revision: Int64, to target: CopyPlace) {
        (places, accepted, acceptedIn) = ([source], revision, target.history)
    }

    /// Adds the places that the source's data from a revision on may have come through.
    ///
    /// - Parameter overlap: whether two names in one cluster have data in common.
    package mutating func admit(
        from source: CopyPlace, since revision: Int64, fedBy feeders: [Feeder], to target: CopyPlace,
        overlap: (String, String) -> Bool
    ) throws(ReaderStop) {
        let current = feeders.filter { $0.written > accepted && ($0.written >= revision || $0.isWriting) }
        for place in current.flatMap(\.route.places) {
            if isOneCluster(place, target), overlap(place.name, target.name) { throw .circle }
            if !places.contains(place) { places.append(place) }
        }
        if !places.contains(source) { places.append(source) }
    }

    private func isOneCluster(_ place: CopyPlace, _ target: CopyPlace) -> Bool {
        #if Mutations
            if hasMutation(.copyIgnoresCircle) { return false }
            if place.history != target.history, hasMutation(.circleIgnoresRestoredCluster) { return false }
        #endif
        return place.origin == target.origin && (place.history == target.history || acceptedIn != target.history)
    }

    init(_ fields: PositionFields) {
        places = fields.all("via").compactMap { word in
            let parts = word.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
            return parts.count == 3 ? CopyPlace(origin: parts[0], history: parts[1], name: parts[2]) : nil
        }
        (accepted, acceptedIn) = (fields.number("reset") ?? 0, fields.history("reset-in") ?? "")
    }

    var words: [String] {
        places.map { "via=\($0.origin):\($0.history):\($0.name)" }
            + (accepted == 0 ? [] : ["reset=\(accepted)", "reset-in=\(acceptedIn)"])
    }
}

/// What the API servers of a Kubernetes cluster ask of its store.
///
/// Calls and sizes were recorded from kube-apiserver 1.34 (`Tests/System/run.py speed -- kubernetes-calls`). The periods are the kubelet's defaults, except that of pods.
struct KubernetesMix: Hashable, Sendable {
    /// Something that happens in the cluster and causes a series of calls.
    enum Activity: CaseIterable, Sendable {
        case leaseRenewal, nodeStatus
        /// The life of a pod, from its creation to its deletion.
        case pod
        /// A list of all events, in pages. API servers answer other lists from their caches.
        case eventList
    }

    /// The bytes of stored objects.
    enum Size {
        static let lease = 460
        static let node = 2_100
        static let newPod = 1_100
        static let runningPod = 2_150
        static let event = 370
    }

    /// The resources that an API server watches besides nodes, leases and pods. They hardly change.
    static let quietResources = 54
    /// Scheduled, Pulled, Created, Started.
    static let eventsOfPod = 4
    static let eventSeconds: Int64 = 3_660
    /// An API server attaches this many events to a lease, for at most a minute.
    static let eventsOfLease = 1_000
    /// What an API server has in progress at most: the sum of its two `--max-…-inflight` defaults.
    static let activitiesOfServerMax = 600
    static let pageKeys: Int64 = 500

    let nodes: Int

    /// The time between two such activities in the whole cluster.
    func interval(of activity: Activity) -> Duration {
        switch activity {
        case .leaseRenewal: .seconds(10) / nodes
        // With 5,000 nodes, that is about the 20 pods a second of Kubernetes' scalability tests.
        case .nodeStatus, .pod: .seconds(300) / nodes
        case .eventList: .seconds(10)
        }
    }
}

/// The activities of a cluster in the order of their times.
struct KubernetesSchedule: Sequence, IteratorProtocol {
    struct Step: Hashable, Sendable {
        var activity: KubernetesMix.Activity
        /// Counts the activities of this kind, from 0.
        var number: Int
        /// The time since the start.
        var due: Duration
    }

    /// Activities begin together at multiples of this. Waking up for each would take more processor time than its call.
    static let grain = Duration.milliseconds(5)

    private let mix: KubernetesMix
    private let end: Duration
    private var upcoming: [Step]

    init(_ mix: KubernetesMix, until end: Duration) {
        (self.mix, self.end) = (mix, end)
        // A list at the start would be empty.
        upcoming = KubernetesMix.Activity.allCases.map {
            Step(activity: $0, number: 0, due: $0 == .eventList ? mix.interval(of: $0) / 2 : .zero)
        }
    }

    mutating func next() -> Step? {
        guard let place = upcoming.indices.min(by: { upcoming[$0].due < upcoming[$1].due }), upcoming[place].due < end
        else { return nil }
        var step = upcoming[place]
        step.due = Self.grain * Int(step.due / Self.grain)
        upcoming[place].number += 1
        upcoming[place].due += mix.interval(of: step.activity)
        return step
    }
}

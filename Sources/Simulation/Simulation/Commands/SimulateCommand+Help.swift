extension SimulateCommand {
    /// The help text of `simulate`.
    public static let helpText = """
        simulate runs whole Holdfast clusters in one thread on simulated disks, clocks and networks, injects faults and checks
        invariants. The same seed gives the same run on any machine.

        Commands
          simulate --seed N           run one seed
          simulate --seeds A..<B      run all seeds of a range (at most \(CampaignOptions.seedsMax)), in several processes
          simulate mutations          inject each known bug; print the invariant that detects it and the number of seeds
                                      needed; only in builds with --traits Mutations
          simulate shrink --seed N    find the smallest part of a failing run that still fails; print it and draw a diagram
          simulate model-check        list the scopes (small clusters) and the events that may happen in each
          simulate model-check NAME   search every state of one scope, or stop at the first violation and print the fewest
                                      steps that lead to it
          simulate model-check --all  search all scopes, one after the other, but for the one that is too large
          simulate help               print this text

        Flags for one seed or a range
          --profile NAME    light: 3 members, few faults; full: everything, drawn from the seed; long: full, for minutes;
                            whole: whole members, and clients of the library; minority: whole, with faults of a
                            minority, which clients must not notice (default: full)
          --focus NAMES     whole, minority: run only these workloads, with this plan of the operator and these features,
                            such as lock,backup,outage; an unknown name prints the list
          --mutation ID     inject the known bug ID, such as Z21; only in builds with --traits Mutations
          --unmasked        with --mutation: also remove the second defence that hides the bug

        Flags for a range
          --jobs N          number of processes, 1 to 256 (default: one for each processor)
          --minutes N       stop after N minutes, 1 to 10000 (default: no limit)
          --twice WHICH     run seeds a second time and compare the results: none, hundredth or all (default: hundredth)
          --canary          report an injected failure for one seed in a hundred, to test the reporting; the command fails

        Flags for one seed, and for shrink
          --trace           print a line for each event; not for shrink
          --only LIST       keep only these faults: 3,7/2 is fault 3, and fault 7 for half of its time; none is no fault
          --clients N       maximum number of clients, 1 to 1000
          --watchers N      maximum number of clients that watch, 0 to 1000
          --holders N       maximum number of clients that hold leases, 0 to 1000
          --milliseconds N  simulated time after which no fault begins or lasts
          --svg FILE        shrink: file for the diagram (default: /tmp/holdfast-simulate-SEED.svg)

        Flags for mutations
          --row ID          test only this mutation
          --most N          maximum number of seeds for each mutation, 1 to 100000 (default: the budget of its row)
          --fast            first try the seed that detected the mutation last time, and store new ones in
                            \(MutationSeeds.path)
          --profile NAME, --jobs N

        Flags for model-check
          --states N        stop after N states (default: the limit of the scope)
          --consequences    do not compare each step with the reference implementation of Raft, so that the search finds what
                            a wrong step leads to
          --mutation ID, --unmasked

        A time may also have a unit, such as 500ms, 10s or 1h30m.

        Examples
          swift run -c release simulate --seed 4711 --trace
          swift run -c release simulate --seeds '0..<1000'
          swift run -c release simulate shrink --seed 4711
          swift run -c release --traits Mutations simulate mutations --row Z21
          swift run -c release simulate model-check figure8
          swift run -c release --traits Mutations simulate model-check figure8 --mutation Z21 --consequences

        Exit codes: 0 pass, 1 an invariant was violated or the command failed, 2 invalid command line.

        """
}

internal import LocalCluster

extension ChaosCommand {
    /// The output of `chaos list`.
    public static var listText: String {
        let workloads = Workload.allCases.map { "  \(pad($0.rawValue))\($0.explanation)" }
        let nemeses = Nemesis.allCases.map { "  \(pad($0.rawValue))\($0.explanation)" }
        return (["Workloads"] + workloads + ["", "Nemeses (kinds of faults, for --nemesis)"] + nemeses).joined(
            separator: "\n")
    }

    public static var helpText: String {
        let defaults = RunOptions()
        let bugs = InjectedBug.allCases.map { "                      \(pad($0.rawValue, 13))\($0.explanation)" }
        return """
            chaos starts a Holdfast cluster on this machine, injects faults and checks the history for anomalies.
            The faults affect only that cluster's own processes and data directories: full disks, wrong clocks and lost writes are
            simulated inside these processes.

            Commands
              chaos                         list workloads and nemeses, then do three short runs (a minute)
              chaos list                    list workloads and nemeses
              chaos run WORKLOAD [flags]    start members and clients, inject faults, check the history, write a report
              chaos run program [flags] -- PROGRAM…
                                            the same with copies of your own program as the clients
              chaos all [flags]             do many runs: all workloads, with many combinations of nemeses
              chaos soak [flags]            the same for a week or until Ctrl-C; delete the data of runs that pass
              chaos corrupt [flags]         corrupt each kind of file of a member in each way
              chaos replay DIR              check the history of a kept run again, and write its report again
              chaos history DIR [flags]     print the history of a kept run of register or append, for other checkers
              chaos help                    print this text

            \(listText)

            Damage
              flip, truncate, missing: flips one bit, cuts the end, or removes all of a log segment; the member must repair it
              tail, wipe: removes the end of the log, or everything; the member must refuse to start and say how to replace it.
              tail and wipe come last, and the damaged member stays down for the rest of the run. With 3 or 4 members a run does only one of them,
              chosen by the seed; with 5 or more members it does both.

            Flags of run
              --nemesis A,B     faults to inject at the same time; none for no faults (default: kill)
              --time T          length of the run without the final reads, such as 90 or 2m; \(text(RunOptions.secondsAllowed)) seconds (default: \(defaults.seconds))
              --members N       number of members, \(text(1...ClusterLayout.membersMax)) (default: \(defaults.members))
              --clients N       number of clients; each sends one request at a time, \(text(RunOptions.clientsAllowed)) (default: \(defaults.clients))
              --rate N          maximum requests per second of all clients, \(text(RunOptions.ratesAllowed)) (default: \(defaults.rate))
              --value-bytes N   minimum length of a value in bytes, \(text(RunOptions.valueBytesAllowed)) (default: \(RunOptions.damageValueBytes) with damage, \
            otherwise 0)
              --etcd PATH       test members of this etcd program instead of Holdfast
              --netns           give each member a network namespace, where packets are really lost; needs root
              --break NAME      inject a bug into one of the workloads in parentheses; the checker must find an anomaly, so the run must fail:
            \(bugs.joined(separator: "\n"))
              --seed N          seed of the planned faults and requests; printed at the start (default: random)
              --data DIR        empty directory for data, logs, history and report; always kept (default: a temporary one)
              --report FILE     also write the report to this .html file, and for programs to the .json file beside it
              --keep            keep the temporary directory of a run that passes

            Flags of run program, beside those of run; not --clients, --rate and --netns
              --copies N        number of copies of the program, \(text(RunOptions.copiesAllowed)) (default: \(defaults.copies))
              --check PROGRAM   a program or shell command that runs at the end, while the cluster still works; the run fails unless it exits with 0
              Each copy gets HOLDFAST_ENDPOINTS and ETCDCTL_ENDPOINTS, its number in CHAOS_COPY, and a shared directory in CHAOS_DIRECTORY.
              The nemeses kill, pause and partition hit the copies too. A copy that exits is restarted.
              A copy may print and flush the lines `enter RESOURCE TOKEN` and `exit RESOURCE`. The run fails if two copies are inside one
              resource, or if its tokens fall. A paused copy is excused until \(ProgramChecker.grace / 1_000_000_000) s after it has resumed.

            Flags of history
              --format jepsen   EDN for Knossos (register) and Elle (append); the only format
              --key KEY         only this register, such as r0, with plain values instead of [KEY VALUE]

            Flags of all and soak
              --time T          total time of all runs, such as 90s, 30m or 2h (default: 30m; soak: a week)
              --run T           time of each run, \(RunOptions.damageSecondsMin)s to 1h (default: 60s)
              --seed N          selects the runs and their order (default: random)
              --data DIR        empty directory for all reports (default: a temporary one)
              --resume DIR      all: continue an interrupted `chaos all` in its directory

            Flags of corrupt
              --members N       number of members, 3 or 5 (default: 3)
              --seed N          selects members and places in files (default: random)
              --data DIR        empty directory for the report corruption.html, data and logs (default: a temporary one)

            Examples, in the source directory
              swift run -c release chaos run register --nemesis kill --time 60
              swift run -c release chaos run register --nemesis kill,pause --time 120 --members 5 --seed 7
              swift run -c release chaos run register --nemesis damage --time 60
              swift run -c release chaos run lock --nemesis kill,pause --time 120
              swift run -c release chaos run lock --nemesis none --time 60 --break fencing
              swift run -c release chaos run watch --etcd /usr/bin/etcd --nemesis kill,partition
              sudo .build/release/chaos run bank --nemesis partition,slow,kill --members 5 --netns
              swift run -c release chaos run program --nemesis kill,pause,partition --check ./verify -- ./my-service
              swift run -c release chaos all --time 2h
              swift run -c release chaos corrupt --members 5
              swift run -c release chaos replay /tmp/holdfast-chaos-7

            Exit codes: 0 pass; 1 fail, interrupted, or inconclusive: the run was too short to prove anything; 2 invalid command line.
            """
    }

    private static func pad(_ name: String, _ width: Int = 12) -> String {
        name + String(repeating: " ", count: max(1, width - name.count))
    }

    private static func text(_ range: ClosedRange<Int>) -> String { "\(range.lowerBound) to \(range.upperBound)" }
}

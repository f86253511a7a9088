internal import LocalCluster

extension ChaosCommand {
    /// A page of the help. Each fits a screen or two.
    public enum HelpPage: Hashable, Sendable, CaseIterable {
        case overview
        case run
        /// `chaos run program`.
        case program

        /// - Parameter words: the command that the help is about, with its arguments.
        init(about words: [String]) {
            self = words.starts(with: ["run", "program"]) ? .program : words.first == "run" ? .run : .overview
        }

        public var text: String {
            switch self {
            case .overview: ChaosCommand.overviewText
            case .run: ChaosCommand.runText
            case .program: ChaosCommand.programText
            }
        }
    }

    /// The output of `chaos list`.
    public static var listText: String {
        let workloads = Workload.allCases.map { row($0.rawValue, $0.explanation) }
        let nemeses = Nemesis.allCases.map { row($0.rawValue, $0.explanation) }
        return (["Workloads"] + workloads + ["", "Nemeses (kinds of faults, for --nemesis)"] + nemeses).joined(
            separator: "\n")
    }

    private static var overviewText: String {
        """
        chaos starts a Holdfast cluster on this machine, injects faults and checks the history for
        anomalies. The faults affect only that cluster's own processes and data directories: full disks,
        wrong clocks and lost writes are simulated inside these processes.

        Commands
          chaos                        list workloads and nemeses, then do three short runs (a minute)
          chaos list                   list workloads and nemeses
          chaos run WORKLOAD [flags]   do one run, and write a report; see chaos help run
          chaos run program [flags] -- PROGRAM…
                                       the same with your program as the client; see chaos help run program
          chaos all [flags]            do many runs: all workloads, with many combinations of nemeses
          chaos soak [flags]           the same for a week or until Ctrl-C; keep only failed runs' data
          chaos corrupt [flags]        corrupt each kind of file of a member in each way
          chaos replay DIR             check the history of a kept run again, and write its report again
          chaos history DIR [flags]    print the history of a kept run of register or append
          chaos help                   print this text

        Flags of all and soak
          --time T          total time of all runs, such as 90s, 30m or 2h (default: 30m; soak: a week)
          --run T           time of each run, \(RunOptions.damageSecondsMin)s to 1h (default: 60s)
          --seed N          selects the runs and their order (default: random)
          --data DIR        empty directory for all reports (default: a temporary one)
          --resume DIR      all: continue an interrupted `chaos all` in its directory

        Flags of corrupt
          --members N       number of members, 3 or 5 (default: 3)
          --seed N          selects members and places in files (default: random)
          --data DIR        empty directory for corruption.html, data and logs (default: a temporary one)

        Flags of history
          --format jepsen   EDN for the checkers Knossos (register) and Elle (append); the only format
          --key KEY         only this register, such as r0, with plain values instead of [KEY VALUE]

        Examples
          chaos run register --nemesis kill --time 60
          chaos all --time 2h
          chaos corrupt --members 5
          chaos replay /tmp/holdfast-chaos-7

        Exit codes: 0 pass; 1 fail, interrupted, or too short to prove anything; 2 invalid command line.
        """
    }

    private static var runText: String {
        let defaults = RunOptions()
        let bugs = InjectedBug.allCases.map { row($0.rawValue, $0.explanation, width: 13) }
        return """
            chaos run WORKLOAD [flags] starts members and clients, injects faults, checks the history and
            writes a report. `chaos list` explains the workloads and the nemeses.

            Flags
              --nemesis A,B     faults to inject at the same time; none for no faults (default: kill)
              --time T          length of the run, such as 90 or 2m; \(text(RunOptions.secondsAllowed)) seconds (default: \(defaults.seconds))
              --members N       number of members, \(text(1...ClusterLayout.membersMax)) (default: \(defaults.members))
              --clients N       number of clients, each with one request at a time, \(text(RunOptions.clientsAllowed)) (default: \(defaults.clients))
              --rate N          maximum requests per second of all clients, \(text(RunOptions.ratesAllowed)) (default: \(defaults.rate))
              --value-bytes N   minimum value length, \(text(RunOptions.valueBytesAllowed)) (default: \(RunOptions.damageValueBytes) with damage, otherwise 0)
              --etcd PATH       test members of this etcd program instead of Holdfast
              --netns           give each member a network namespace, where packets are really lost; needs root
              --break NAME      inject one of the bugs below; the checker must find an anomaly
              --seed N          seed of the planned faults and requests; printed at the start (default: random)
              --data DIR        empty directory for data, logs, history and report; always kept
                                (default: a temporary one)
              --report FILE     also write the report to this .html file
              --keep            keep the temporary directory of a run that passes

            Bugs for --break, with the workloads that detect them
            \(bugs.joined(separator: "\n"))

            The nemesis damage flips a bit of a log segment, cuts its end or deletes it, and the member must
            repair it. At the end of the run it removes the end of a member's log, or all its data. That member
            must not start, and must print how to replace it. With 3 or 4 members the seed chooses one of
            these two faults; with 5 or more, the run injects both.

            Examples
              chaos run register --nemesis kill,pause --time 120 --members 5 --seed 7
              chaos run lock --nemesis none --time 60 --break fencing
              chaos run watch --etcd /usr/bin/etcd --nemesis kill,partition
              sudo chaos run bank --nemesis partition,slow,kill --members 5 --netns
            """
    }

    private static var programText: String {
        """
        chaos run program [flags] -- PROGRAM… runs copies of your own program against a cluster with faults.
        The nemeses kill, pause and partition hit the copies too. A copy that exits is restarted.

        Each copy gets HOLDFAST_ENDPOINTS and ETCDCTL_ENDPOINTS, its number in CHAOS_COPY, and a shared
        directory in CHAOS_DIRECTORY.

        A copy may print and flush the lines `enter RESOURCE TOKEN` and `exit RESOURCE`. The run fails if
        two copies are inside one resource, or if a later token of a resource is lower. A paused copy cannot
        leave, so it does not count until \(ProgramChecker.grace / 1_000_000_000) s after it has resumed.

        Flags
          --copies N        number of copies of the program, \(text(RunOptions.copiesAllowed)) (default: \(RunOptions().copies))
          --check PROGRAM   a program or shell command that runs at the end, while the cluster still works;
                            the run fails unless it exits with 0
          --report FILE     also write the report to this .html file, and to the .json file beside it

        The flags in `chaos help run` apply too, except --clients, --rate and --netns.

        Example
          chaos run program --nemesis kill,pause,partition --check ./verify -- ./my-service
        """
    }

    /// A name and its explanation, in lines of up to 100 columns.
    private static func row(_ name: String, _ explanation: String, width: Int = 11) -> String {
        var (lines, line) = ("", "  \(name)" + String(repeating: " ", count: max(0, width - name.count)))
        for word in explanation.split(separator: " ") {
            if line.count + 1 + word.count > 100 {
                lines += line + "\n"
                line = String(repeating: " ", count: width + 2)
            }
            line += " \(word)"
        }
        return lines + line
    }

    private static func text(_ range: ClosedRange<Int>) -> String { "\(range.lowerBound) to \(range.upperBound)" }
}

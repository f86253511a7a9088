/// A page of the help that is about no single command, such as `holdfast help flags`. What several commands share stands once, in a topic.
package struct HelpTopic: Sendable {
    package let name: String
    /// One line, for the overview.
    package let summary: String
    package let text: @Sendable () -> String

    package init(_ name: String, _ summary: String, text: @escaping @Sendable () -> String) {
        (self.name, self.summary, self.text) = (name, summary, text)
    }

    /// The topics of the client, and those that these commands add.
    package static func all(with commands: [CommandEntry]) -> [HelpTopic] {
        [flags, programs, etcdctl] + commands.flatMap(\.topics)
    }

    static let flags = HelpTopic("flags", "flags and variables of all commands that use a cluster. Exit codes") {
        var page = HelpPage()
        page.add("Flags of all commands that use a cluster:")
        page.list(ClientOptions.flags)
        page.add("")
        page.addParagraphs(
            """
            Variables can replace these flags: HOLDFAST_ENDPOINTS sets --endpoints, and so on. The variables of etcdctl,
            such as ETCDCTL_ENDPOINTS, work too. A flag overrides both, and HOLDFAST_ overrides ETCDCTL_.
            """)
        page.add("\nExit codes:")
        page.list(HelpTopic.exitCodes)
        return page.text
    }

    static let programs = HelpTopic("programs", "how commands run, check and stop your program") {
        var page = HelpPage()
        page.addParagraphs(
            """
            `lock`, `elect`, `service register`, `partition join`, `feed follow`, `queue work` and `topic consume` run
            your program while they hold something for it: a lock, an address, a partition or a piece of work. They stop
            the program before another process can get what they hold.

            If the cluster does not respond for three quarters of --ttl, the program gets SIGTERM, and SIGKILL before
            --ttl is over. `lock`, `elect` and `service register` then exit with 1. The others continue when the cluster
            is back.

            A command that is paused cannot stop its program. So pass the fencing token of a lock, election, partition or
            item to the resource that you protect, which can then reject lower ones. The cluster does this by itself: while
            HOLDFAST_FENCE is set, writes of `holdfast` commands fail once the token is stale. Other clients send the
            value of that variable in the metadata holdfast-fence.

            To stop the program, send SIGTERM or SIGINT to the command. The command releases what it holds when the
            program and all processes that the program has started have ended. Processes that outlive the program get
            SIGTERM after a second, and its item, message or batch then counts as failed.

            The program gets the endpoints, certificates and user of the command in variables such as HOLDFAST_ENDPOINTS.
            """)
        page.add("\nFlags of all these commands:")
        page.list(SupervisedProgram.stopFlags)
        page.add("\nFlags of `lock`, `elect` and `service register`:")
        page.list(SupervisedProgram.healthFlags)
        page.add("")
        page.addParagraphs(
            """
            `lock` and `elect` stop an unhealthy program, and exit with 1. `service register` lets it run, and lists its
            address only while it is healthy.
            """)
        return page.text
    }

    static let etcdctl = HelpTopic("etcdctl", "how the commands differ from those of etcdctl") {
        var page = HelpPage()
        page.add("The commands and flags of etcdctl 3.5 work and print the same output, with these exceptions:\n")
        page.list([
            ("--hex", "also reads hexadecimal; --print-hex only prints it"),
            ("get --keys-only", "prints no empty lines"),
            ("lease list", "prints no title"),
            ("lease revoke", "lets a holder stop before its lease ends"),
            ("lock, elect", "print a fencing token"),
            ("user get --detail", "also lists the roles"),
            ("watch -- PROGRAM", "does not print the changes"),
        ])
        page.add("\nStarted through a link named etcdctl, the program behaves like etcdctl in these cases too.")
        return page.text
    }

    static let exitCodes = [
        ("0", "success"),
        ("1", "error; the message says whether a write was applied. `check`: warnings"),
        ("2", "invalid command line, nothing was changed. `check`: critical problems"),
        ("3", "`mirror verify`, `feed verify`: keys differ"),
        ("75", "`lock --wait`: another process holds the lock"),
        ("128 + N", "ended by signal N"),
        ("others", "exit code of the program that the command ran"),
    ]
}

extension ServerSettings {
    /// The version of this program.
    public static let version = "0.4.0"

    /// The flags that the short help explains. They are enough to start a cluster.
    private static let firstFlags: [SupportedFlag] = [
        .name, .dataDirectory, .configFile, .listenClientURLs, .advertiseClientURLs, .listenPeerURLs,
        .initialAdvertisePeerURLs, .initialCluster,
    ]

    /// The text of `--help`. For `holdfast serve` it explains the first flags, and names the others.
    /// The program `etcd` has no command `help`, so it explains all.
    public static func usage(of dialect: ServeDialect) -> String {
        guard dialect == .holdfast else { return reference(of: dialect) }
        let flags = FlagTable.descriptions(for: dialect).flatMap(\.flags)
        let others = flags.filter { !firstFlags.contains($0.flag) }.map { "--\($0.flag.rawValue)" }
        return """
            \(introduction(dialect))
            Flags to start a cluster
            \(rows(flags.filter { firstFlags.contains($0.flag) }))
            Further flags
            \(HelpRow.wrapped(others.joined(separator: " "), after: "  ", margin: "  "))
            `holdfast help settings` explains all flags, and their variables.

            """
    }

    /// The text of `holdfast help settings`: every flag with its meaning.
    public static func reference(of dialect: ServeDialect) -> String {
        let groups = FlagTable.descriptions(for: dialect).map { "\($0.title)\n" + rows($0.flags) }
        return """
            \(introduction(dialect))
            \(groups.joined(separator: "\n"))
            Help
            \(HelpRow.text("--help, -h", "print the help") + HelpRow.text("--version", "print the version"))
            The items of LIST and URLS are separated by commas. URLs have the form http://HOST:PORT or
            https://HOST:PORT. To listen, HOST is an IP address or localhost; elsewhere it may also be a name,
            which is resolved for each connection. Clients may also connect through a Unix socket:
            unix:///run/holdfast.sock, or unixs:// with TLS. TIME is a number with a unit, such as 500ms, 10s,
            1h30m or 7d. MS and SECONDS are a number or a TIME.

            Each flag can be set by a variable: --data-dir by HOLDFAST_DATA_DIR or ETCD_DATA_DIR. A flag
            overrides both, and HOLDFAST_DATA_DIR overrides ETCD_DATA_DIR. -name m1, -name=m1, --name m1 and
            --name=m1 are the same. If a flag is given twice, the last value counts.

            A data directory that is not empty defines the member: --initial-cluster, --initial-cluster-state,
            --initial-cluster-token and --initial-advertise-peer-urls only matter at the first start.

            All other flags of etcd 3.4 to 3.6 are known. One without an effect here is ignored, with a log
            message. If ignoring a setting would be less safe than what it asks for, the member does not start.

            """
    }

    private static func introduction(_ dialect: ServeDialect) -> String {
        """
        Usage: \(dialect.command) [flags]

        Runs one member of a Holdfast cluster, with the flags, variables and configuration file of etcd.

        Examples
          # a cluster of one member, for clients on this machine
          \(dialect.command)
          # the first of three members; the others have their own --name and URLs
          \(dialect.command) --name m1 --data-dir /var/lib/holdfast \\
            --listen-client-urls http://10.0.0.1:2379 --listen-peer-urls http://10.0.0.1:2380 \\
            --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380

        """
    }

    private static func rows(_ flags: [FlagDescription]) -> String {
        flags.map { HelpRow.text($0.usage, $0.textWithDefault) }.joined()
    }
}

/// A flag and what it does, in lines that fit a terminal of 100 columns.
enum HelpRow {
    private static let columnsMax = 100
    /// The column where the text begins.
    private static let margin = String(repeating: " ", count: 31)

    static func text(_ flag: String, _ text: String) -> String {
        let start = "  \(flag) "
        guard start.count <= margin.count else { return "  \(flag)\n" + wrapped(text, after: margin, margin: margin) }
        return wrapped(text, after: start + margin.dropFirst(start.count), margin: margin)
    }

    /// - Parameter start: the beginning of the first line, which ends with a space. Further lines begin with `margin`.
    static func wrapped(_ text: String, after start: String, margin: String) -> String {
        var (lines, line) = ([String](), start)
        // A default stays on one line with the word before it.
        for word in text.replacing("(default: ", with: "(default:\u{A0}").split(separator: " ") {
            let isFirst = line.last == " "
            if !isFirst, line.count + 1 + word.count > columnsMax {
                lines.append(line)
                line = margin + word
            } else {
                line += (isFirst ? "" : " ") + word
            }
        }
        return (lines + [line]).joined(separator: "\n").replacing("\u{A0}", with: " ") + "\n"
    }
}

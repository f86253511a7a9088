extension ServerSettings {
    /// The version of this program.
    public static let version = "0.4.0"

    /// The text of `holdfast serve --help`.
    public static let usage = usage(of: .holdfast)

    public static func usage(of dialect: ServeDialect) -> String {
        let groups = FlagTable.descriptions(for: dialect).map { group in
            "\(group.title)\n" + group.flags.map { HelpRow.text($0.usage, $0.textWithDefault) }.joined()
        }
        return """
            Usage: \(dialect.command) [flags]

            Runs one member of a Holdfast cluster. Flags, variables and the configuration file are those of etcd.

            Examples
              A cluster of one member, for clients on this machine:
                \(dialect.command)
              The first of three members. The others have their own --name and URLs, and the same --initial-cluster:
                \(dialect.command) --name m1 --listen-client-urls http://10.0.0.1:2379 --listen-peer-urls http://10.0.0.1:2380 \\
                  --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380

            \(groups.joined(separator: "\n"))
            Help
            \(HelpRow.text("--help, -h", "print this text") + HelpRow.text("--version", "print the version"))
            The items of LIST and URLS are separated by commas. URLs have the form http://HOST:PORT or https://HOST:PORT. To
            listen, HOST is an IP address or localhost; elsewhere it may also be a name, which is resolved whenever a connection
            is made. Clients may also connect through a Unix socket: unix:///run/holdfast.sock, or unixs:// with TLS. TIME is a
            number with a unit, such as 500ms, 10s, 1h30m or 7d. MS and SECONDS are a number or a TIME.

            Each flag can be set by a variable: --data-dir by HOLDFAST_DATA_DIR or ETCD_DATA_DIR. A flag overrides both, and
            HOLDFAST_DATA_DIR overrides ETCD_DATA_DIR. -name m1, -name=m1, --name m1 and --name=m1 are the same; if a flag is
            repeated, the last value counts. A setting that protects the data is honoured, or stops the start.

            A data directory that is not empty defines the member: --initial-cluster, --initial-cluster-state,
            --initial-cluster-token and --initial-advertise-peer-urls only matter at the first start.

            All other flags of etcd 3.4 to 3.6 are known. One without an effect here is ignored, with a log message. It is an
            error only if ignoring it would be less safe or less durable than what it asks for.

            """
    }
}

/// A flag and what it does, in lines that fit a terminal of 120 columns.
enum HelpRow {
    private static let columnsMax = 120
    /// The column where the text begins.
    private static let margin = String(repeating: " ", count: 38)

    static func text(_ flag: String, _ text: String) -> String {
        var lines: [String] = []
        var line = "  \(flag) "
        if line.count > margin.count {
            lines.append("  \(flag)")
            line = margin
        }
        line += margin.dropFirst(line.count)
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

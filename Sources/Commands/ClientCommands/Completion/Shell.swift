/// A shell with its completion script.
enum Shell: String, CaseIterable, Sendable {
    case bash, zsh, fish

    func script(for rows: [CompletionRow]) -> String {
        switch self {
        case .bash: Self.bash(rows)
        case .zsh: Self.zsh(rows)
        case .fish: Self.fish(rows)
        }
    }

    /// The flags with a fixed set of values, without duplicates, as patterns for `case`.
    private static func values(_ rows: [CompletionRow]) -> [(pattern: String, choices: [String])] {
        var seen: Set<String> = []
        return rows.flatMap(\.flags).filter { !$0.choices.isEmpty && seen.insert($0.name).inserted }
            .map { ($0.spellings.joined(separator: "|"), $0.choices) }
    }

    private static func paths(_ rows: [CompletionRow]) -> String {
        rows.filter { !$0.path.isEmpty }.map { "\" \($0.path.joined(separator: " "))\"" }.joined(separator: "|")
    }

    private static func key(_ row: CompletionRow) -> String {
        row.path.isEmpty ? "\"\"" : "\" \(row.path.joined(separator: " "))\""
    }

    // Each script goes through the words before the cursor and joins those that form a command.

    private static func bash(_ rows: [CompletionRow]) -> String {
        """
        # Completion of holdfast for bash. To load it: source <(holdfast completion bash)
        _holdfast() {
            local current="${COMP_WORDS[COMP_CWORD]}" command="" choices="" word
            for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
                case "$word" in --) return ;; esac
                case "$command $word" in \(paths(rows))) command="$command $word" ;; esac
            done
            case "${COMP_WORDS[COMP_CWORD-1]}" in
        \(values(rows).map { "        \($0.pattern)) choices=\"\($0.choices.joined(separator: " "))\" ;;\n" }.joined())\
                *)
                    case "$command" in
        \(rows.map { "                \(key($0))) choices=\"\($0.choices.map(\.name).joined(separator: " "))\" ;;\n" }.joined())\
                    esac ;;
            esac
            COMPREPLY=($(compgen -W "$choices" -- "$current"))
        }
        complete -o default -F _holdfast holdfast

        """
    }

    private static func zsh(_ rows: [CompletionRow]) -> String {
        // A colon separates the name of a choice from its description.
        func list(_ row: CompletionRow) -> String {
            row.choices.map { quoted("\($0.name.replacing(":", with: "\\:")):\($0.meaning)") }.joined(separator: " ")
        }
        return """
            #compdef holdfast
            # Completion of holdfast for zsh. To load it: source <(holdfast completion zsh)
            _holdfast() {
                local command="" word
                local -a choices
                for word in "${(@)words[2,CURRENT-1]}"; do
                    if [[ "$word" == "--" ]]; then _files; return; fi
                    case "$command $word" in (\(paths(rows))) command="$command $word" ;; esac
                done
                case "${words[CURRENT-1]}" in
            \(values(rows).map { "        (\($0.pattern)) choices=(\($0.choices.joined(separator: " "))) ;;\n" }.joined())\
                    (*)
                        case "$command" in
            \(rows.map { "                (\(key($0))) choices=(\(list($0))) ;;\n" }.joined())\
                        esac ;;
                esac
                _describe holdfast choices || _files
            }
            compdef _holdfast holdfast

            """
    }

    private static func fish(_ rows: [CompletionRow]) -> String {
        var script = """
            # Completion of holdfast for fish. To load it: holdfast completion fish | source
            function __holdfast_at
                set -l command ""
                for word in (commandline -opc)[2..-1]
                    test "$word" = --; and return 1
                    contains -- "$command $word" \(rows.filter { !$0.path.isEmpty }.map(key).joined(separator: " "))
                    and set command "$command $word"
                end
                test "$command" = "$argv"
            end

            """
        for row in rows {
            let place = "complete -c holdfast -n '__holdfast_at \(key(row))'"
            for choice in row.commands {
                script += "\(place) -f -a \(choice.name) -d \(quoted(choice.meaning))\n"
            }
            for flag in row.flags {
                let letter = flag.letter.map { "-s \($0) " } ?? ""
                let value =
                    flag.isSwitch
                    ? "" : flag.choices.isEmpty ? "-r " : "-x -a \(quoted(flag.choices.joined(separator: " "))) "
                script += "\(place) \(letter)-l \(flag.name) \(value)-d \(quoted(flag.summary))\n"
            }
        }
        return script
    }

    /// The text quoted as one word for any of these shells.
    private static func quoted(_ text: String) -> String { "'" + text.replacing("'", with: "'\\''") + "'" }
}

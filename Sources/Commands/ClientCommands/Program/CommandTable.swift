/// All commands of the program, as help lists them.
struct CommandTable: Sendable {
    let sections: [(title: String, commands: [CommandEntry])]

    var commands: [CommandEntry] { sections.flatMap(\.commands) }

    /// - Parameter others: the commands that the program adds.
    init(others: [CommandEntry]) {
        sections = [
            (
                "Keys",
                [
                    GetCommand.entry, PutCommand.entry, DeleteCommand.entry, CompareAndSetCommand.entry,
                    AddCommand.entry,
                    TransactionCommand.entry, OutcomeCommand.entry, CompactCommand.entry,
                ]
            ),
            (
                "History and undo",
                [HistoryCommand.entry] + others.filter(\.isAboutUndo) + [ExportCommand.entry, ImportCommand.entry]
            ),
            (
                "Watches and coordination",
                [
                    WatchCommand.entry, LockCommand.entry, ElectCommand.entry, LeaseCommands.entry, FeedCommands.group,
                    QueueCommands.group, ServiceCommands.group,
                ]
            ),
            (
                "Topics, unique names, partitions",
                [TopicCommands.group, RelayCommand.entry, UniqueCommands.group, PartitionCommands.group]
            ),
            (
                "Cluster",
                [
                    SetupCommand.entry, CheckCommand.entry, TopCommand.entry, EndpointHealthCommand.group,
                    MemberListCommand.group,
                    AlarmCommand.group,
                    MoveLeaderCommand.entry, DefragmentCommand.entry, UpgradeCommand.group, MigrateCommand.entry,
                    MirrorCommand.group, RecoveryCommands.group, MakeMirrorCommand.entry, BenchCommand.group,
                ]
            ),
            (
                "Users and permissions",
                [
                    AuthCommand.group, UserCommands.group, RoleCommands.group, CertificateCommands.group,
                    AuditCommand.entry, QuotaCommands.group,
                ]
            ),
            ("Program", others.filter { !$0.isAboutUndo } + [CompletionCommand.entry { CommandTable(others: others) }]),
        ]
    }
}

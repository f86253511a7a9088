public import Age

/// Scheduled backups of one member.
public struct BackupSettings: Hashable, Sendable {
    public var directory: String
    public var intervalSeconds = 3_600
    /// For how many intervals backups are kept.
    public var keep = 48
    /// The path of a program that gets each verified backup, and each closed log file.
    public var command: String?
    /// The keys to which all files are encrypted; none for plain files.
    public var recipients: [AgeRecipient] = []
    /// After how long a log file is closed; nil if the member appends to its log files.
    public var logSeconds: Int?

    public init(directory: String) { self.directory = directory }

    /// Who gets which files; empty if they only stay in the directory, as plain files.
    public var destination: String {
        let lines = recipients.map { "recipient \($0)\n" }.sorted().joined()
        return lines + (command.map { "command-with-log \($0)\n" } ?? "")
    }

    /// Nil without `--backup-directory`.
    static func read(_ values: FlagValues) throws(SettingsError) -> BackupSettings? {
        let directory = try values.line(.backupDirectory, bytesMax: SettingsLimits.pathBytesMax)
        var settings = BackupSettings(directory: directory ?? "")
        settings.intervalSeconds =
            try values.milliseconds(.backupInterval, in: 1_000...31_536_000_000, else: settings.intervalSeconds * 1_000)
            / 1_000
        settings.keep = try values.integer(.backupKeep, in: 1...10_000, unit: " backups", else: settings.keep)
        settings.command = try values.line(.backupCommand, bytesMax: SettingsLimits.pathBytesMax)
        guard settings.command?.hasPrefix("/") != false else {
            throw SettingsError(
                values.subject(.backupCommand), "must be the absolute path of a program, without arguments")
        }
        do throws(AgeError) {
            if let text = values.text(.backupRecipient), directory != nil || !text.isEmpty {
                settings.recipients = try AgeRecipient.list(text)
            }
        } catch {
            throw SettingsError(values.subject(.backupRecipient), "\(error)")
        }
        if values.isSet(.backupLogInterval) || !settings.recipients.isEmpty {
            settings.logSeconds =
                try values.milliseconds(.backupLogInterval, in: 1_000...3_600_000, else: 10_000) / 1_000
        }
        // No default: a command that was written for backups alone might replace its only copy by a log file.
        guard directory == nil || settings.command == nil || settings.logSeconds != nil else {
            throw SettingsError(
                values.subject(.backupCommand),
                "gets each backup and each file of the log. Check that it stores each under its own name, and set --backup-log-interval, such as 10s"
            )
        }
        guard directory == nil else { return settings }
        // A template may list the defaults. Any other value shows that its author expects backups.
        guard settings != BackupSettings(directory: ""),
            let flag = [
                SupportedFlag.backupCommand, .backupRecipient, .backupLogInterval, .backupInterval, .backupKeep,
            ].first(where: values.isSet)
        else { return nil }
        throw SettingsError(values.subject(flag), "has no effect without --backup-directory")
    }
}

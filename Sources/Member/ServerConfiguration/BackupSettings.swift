/// Scheduled backups of one member.
public struct BackupSettings: Hashable, Sendable {
    public var directory: String
    public var intervalSeconds = 3_600
    /// For how many intervals backups are kept.
    public var keep = 48
    /// The path of a program that gets each verified backup.
    public var command: String?

    public init(directory: String) { self.directory = directory }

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
        guard directory == nil else { return settings }
        // A template may list the defaults. Any other value shows that its author expects backups.
        guard settings != BackupSettings(directory: ""),
            let flag = [SupportedFlag.backupCommand, .backupInterval, .backupKeep].first(where: values.isSet)
        else { return nil }
        throw SettingsError(values.subject(flag), "has no effect without --backup-directory")
    }
}

/// What is known about a revision that no response acknowledges.
enum GapEvidence {
    /// All its changes, ascending by key.
    case complete([StoreLog.Change])
    /// Some of the values it wrote, from responses of later reads; may be empty.
    case partial([StoreKeyValue])
}

enum OperatorCommands {
    static let lines: [String: [String]] = [:]
    static let exceptions: [String: String] = [:]
}

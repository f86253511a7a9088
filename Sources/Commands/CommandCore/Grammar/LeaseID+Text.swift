package import Holdfast

extension FlagValueType where Value == LeaseID? {
    /// A lease ID, or 0 for none.
    package static let leaseOrNone = Self(placeholder: "LEASE", allowed: "a lease ID such as 32695410dcc0ca06") {
        text in
        Int(text) == 0 ? .some(nil) : LeaseID(hex: text).map { .some($0) }
    }
}

extension LeaseID {
    /// The format of etcdctl, padded with zeros.
    package var padded: String {
        String(repeating: "0", count: max(0, 16 - description.count)) + description
    }

    package init?(hex text: String) {
        guard let number = UInt64(text, radix: 16), number != 0 else { return nil }
        self.init(Int64(bitPattern: number))
    }
}

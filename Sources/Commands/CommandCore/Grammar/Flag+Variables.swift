@_exported public import Arguments

// Every command is described with the types of this module.

extension Flag {
    /// The same flag, marked as one that etcdctl has as well.
    ///
    /// - Parameters:
    ///   - name: etcdctl's name of the flag, if it differs.
    ///   - hasVariable: whether there is also a `HOLDFAST_…` variable for it, in addition to etcdctl's.
    func known(toEtcdctlAs name: String? = nil, hasVariable: Bool = true) -> Self {
        var flag = name.map(withAlias) ?? self
        flag.etcdctlName = name ?? self.name
        flag.hasVariable = hasVariable
        return flag
    }
}

extension FlagDescription {
    /// The `HOLDFAST_…` variable that sets the flag, if it has one.
    package var variable: String? { hasVariable ? Self.variable("HOLDFAST_", name) : nil }

    /// The `ETCDCTL_…` variable that sets the flag, if it has one.
    package var etcdctlVariable: String? { etcdctlName.map { Self.variable("ETCDCTL_", $0) } }

    private static func variable(_ prefix: String, _ name: String) -> String {
        prefix + name.uppercased().replacing("-", with: "_")
    }
}

/// What a simulation changes in the commands that copy a cluster. There are no flags for it.
package struct CommandInstruments: Sendable {
    /// The instruments of the commands that run in this task.
    @TaskLocal package static var current = CommandInstruments()

    /// The size of the steps of `mirror start`; nil for the usual one.
    package var mirrorStepBytes: Int?
    /// Whether `migrate` takes a Holdfast cluster for etcd, and stops its writes with a `NOSPACE` alarm.
    package var standsInForEtcd = false

    package init() {}
}

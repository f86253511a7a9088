/// A learner rejects linearizable reads, as in etcd. But it serves watches, which need one to find their first revision.
package enum LearnerRead {
    /// Metadata of Range with the value 1: a learner serves it too.
    package static let field = "holdfast-learner-read"
}

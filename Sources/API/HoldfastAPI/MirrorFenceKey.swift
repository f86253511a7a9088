/// The ordinary keys that each transaction of `make-mirror` compares in its destination.
package enum MirrorFenceKey {
    package static let prefix = Array("holdfast/mirrors/".utf8)
}

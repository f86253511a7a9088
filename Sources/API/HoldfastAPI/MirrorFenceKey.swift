/// The ordinary keys with the positions of `make-mirror`. Each of its transactions compares one in the destination.
package enum MirrorFenceKey {
    package static let prefix = Array("holdfast/mirrors/".utf8)
}

package import EtcdAPI

/// A request for which the user lacks a permission. The cluster does not say which, because its message is etcd's.
package struct DeniedRequest: Sendable {
    package var method: AnyMethod
    package var message: [UInt8]
    package var tokens: [FencingToken] = []
}

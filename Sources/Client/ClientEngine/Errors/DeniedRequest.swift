package import EtcdAPI

/// A request for which the user lacks a permission. The cluster does not report which permission, because it uses
/// etcd's error message.
package struct DeniedRequest: Sendable {
    package var method: AnyMethod
    package var message: [UInt8]
    package var tokens: [FencingToken] = []

    package init(method: AnyMethod, message: [UInt8], tokens: [FencingToken] = []) {
        self.method = method
        self.message = message
        self.tokens = tokens
    }
}

internal import Forwarder
internal import LinuxSystem
internal import Server
internal import ServerConfiguration

/// The program as it runs through a link named `etcd`: a member, or etcd's gateway.
package enum EtcdProgram {
    package static func run(arguments: [String], environment: [String: String]) -> Int32 {
        switch arguments.first {
        case "gateway": return ForwardingProgram.run(arguments: Array(arguments.dropFirst()))
        case "grpc-proxy":
            Terminal.write(
                "etcd: grpc-proxy is not supported; connect clients to the members, or through \"etcd gateway start\"\n",
                to: .error)
            return 1
        default: return ServeProgram.run(arguments: arguments, environment: environment, as: .etcd)
        }
    }
}

/// The etcd release that this server is compatible with. Clients use it to decide which features they may request.
public enum EtcdCompatibility {
    public static let version = "3.6.0"
    public static let clusterVersion = "3.6.0"
    public static let storageVersion = "3.6.0"
}

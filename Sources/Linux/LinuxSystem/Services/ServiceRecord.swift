internal import CLinux

/// A DNS SRV record (RFC 2782): the host and port of a service.
public struct ServiceRecord: Hashable, Sendable {
    /// The host name without the trailing dot.
    public var host: String
    public var port: UInt16

    public init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    /// Looks up the SRV records of `name`, for example `_etcd-server._tcp.example.org`, with the system's resolver. May block for seconds.
    public static func lookUp(_ name: String) -> Result<[ServiceRecord], ResolveError> {
        var response = [UInt8](repeating: 0, count: responseBytesMax)
        var failure: UnsafePointer<CChar>?
        let count = clinux_query_services(name, &response, Int32(response.count), &failure)
        guard count >= 0 else {
            return .failure(ResolveError(name, failure.map { String(cString: $0) } ?? "no response"))
        }
        guard let records = read(response[..<Int(count)]) else {
            return .failure(ResolveError(name, "malformed response from the DNS server"))
        }
        return .success(records)
    }

    private static let responseBytesMax = 65_535
    private static let serviceType: UInt16 = 33

    /// Parses a DNS message (RFC 1035 §4); nil if it is malformed. Returns the SRV records in the order of the message and skips all others.
    package static func read(_ message: ArraySlice<UInt8>) -> [ServiceRecord]? {
        let bytes = Array(message)
        func number(_ place: Int) -> UInt16? {
            place + 2 <= bytes.count ? UInt16(bytes[place]) << 8 | UInt16(bytes[place + 1]) : nil
        }
        guard bytes.count >= 12, let queries = number(4), let responses = number(6) else { return nil }
        var place = 12
        for _ in 0..<queries {
            guard let end = readName(bytes, at: place)?.end else { return nil }
            place = end + 4
        }
        var records: [ServiceRecord] = []
        for _ in 0..<responses {
            guard let end = readName(bytes, at: place)?.end, let type = number(end), let length = number(end + 8) else {
                return nil
            }
            let data = end + 10
            place = data + Int(length)
            guard place <= bytes.count else { return nil }
            guard type == serviceType else { continue }
            // Priority and weight precede the port. They are ignored, because all records are used.
            guard length > 6, let port = number(data + 4), let host = readName(bytes, at: data + 6)?.name else {
                return nil
            }
            records.append(ServiceRecord(host: host, port: port))
        }
        return records
    }

    /// Returns a name and the offset after it. A name may contain pointers to earlier parts of the message. Only backward pointers are valid, so
    /// parsing always ends.
    private static func readName(_ bytes: [UInt8], at start: Int) -> (name: String, end: Int)? {
        var labels: [String] = []
        var place = start
        var end: Int?
        var lowest = start
        while place < bytes.count {
            let length = Int(bytes[place])
            if length == 0 { return (labels.joined(separator: "."), end ?? place + 1) }
            if length >= 0xC0 {
                guard place + 1 < bytes.count else { return nil }
                let target = (length & 0x3F) << 8 | Int(bytes[place + 1])
                guard target < lowest else { return nil }
                end = end ?? place + 2
                lowest = target
                place = target
                continue
            }
            guard length < 64, place + 1 + length <= bytes.count, labels.count < 128 else { return nil }
            labels.append(String(decoding: bytes[(place + 1)...(place + length)], as: UTF8.self))
            place += 1 + length
        }
        return nil
    }
}

extension ServiceRecord {
    /// Looks up the client URLs of a cluster's members in DNS, like `etcdctl --discovery-srv`. May block for seconds.
    ///
    /// - Parameters:
    ///   - service: the suffix of the service names, as set by `--discovery-srv-name`; empty for none.
    ///   - acceptsInsecure: includes members without TLS, like `--insecure-discovery`.
    ///   - lookUp: returns the records of a name.
    public static func clientURLs(
        in domain: String, service: String = "", acceptsInsecure: Bool = true,
        lookUp: (String) -> Result<[ServiceRecord], ResolveError> = ServiceRecord.lookUp
    ) -> Result<[String], ResolveError> {
        let suffix = service.isEmpty ? "" : "-\(service)"
        var urls: [String] = []
        var failures: [String] = []
        for (name, scheme) in [("_etcd-client-ssl", "https"), ("_etcd-client", "http")] {
            switch lookUp("\(name)\(suffix)._tcp.\(domain)") {
            case .success(let records): urls += records.map { "\(scheme)://\($0.host):\($0.port)" }
            case .failure(let failure): failures.append(failure.description)
            }
        }
        let used = acceptsInsecure ? urls : urls.filter { $0.hasPrefix("https://") }
        guard used.isEmpty else { return .success(used) }
        guard urls.isEmpty else {
            return .failure(
                ResolveError(domain, "has only records for http, which --insecure-discovery=false excludes"))
        }
        return .failure(ResolveError(domain, "no SRV records of members (\(failures.joined(separator: "; ")))"))
    }
}

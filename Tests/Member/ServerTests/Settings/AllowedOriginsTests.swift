import HTTP1
import Testing

@testable import Server
@testable import ServerConfiguration

@Suite struct AllowedOriginsTests {
    private func allowed(_ origins: AllowedOrigins, _ origin: String?) -> String? {
        let fields = origin.map { [HTTP1Field("origin", $0)] } ?? []
        return origins.fields(for: HTTP1Request(method: "GET", path: "/", fields: fields))
            .first { $0.name == "Access-Control-Allow-Origin" }?.value
    }

    @Test("no origin is allowed by default, but those that are named")
    func reading() throws {
        #expect(try accepted([]).settings.origins == .only([]))
        #expect(try accepted(["--cors="]).settings.origins == .only([]))
        #expect(try accepted(["--cors=*"]).settings.origins == .all)
        #expect(try accepted(["--cors=https://a,*"]).settings.origins == .allNaming(["https://a"]))
        #expect(try accepted(["--cors=*, HTTPS://A/,a,"]).settings.origins == .allNaming(["https://a"]))
        #expect(try accepted(["--cors=*,a"]).settings.origins == .all)
        #expect(try accepted(["--cors=https://a,http://b:1"]).settings.origins == .only(["https://a", "http://b:1"]))
        for wrong in ["a", "https://a,", "https://a b", "https://a\r\nX: y"] {
            #expect(rejection(["--cors=\(wrong)"])?.hasPrefix("--cors: must be origins") == true, "\(wrong)")
        }
    }

    @Test("only a listed origin gets CORS headers")
    func reporting() {
        #expect(allowed(.all, "https://x") == "*")
        #expect(allowed(.all, nil) == "*")
        #expect(allowed(.only([]), "https://x") == nil)
        #expect(allowed(.allNaming(["https://a"]), "https://x") == "*")
        #expect(allowed(.only(["https://a"]), "https://a") == "https://a")
        #expect(allowed(.only(["https://a"]), "https://b") == nil)
        #expect(allowed(.only(["https://a"]), nil) == nil)
    }

    @Test("the gateway and a port for metrics are settings")
    func web() throws {
        #expect(try accepted([]).settings.servesGateway)
        #expect(try !accepted(["--enable-grpc-gateway=false"]).settings.servesGateway)
        #expect(try accepted(["--listen-metrics-urls="]).settings.listenMetricsURLs == [])
        #expect(
            try accepted(["--listen-metrics-urls=http://127.0.0.1:9000"]).settings.listenMetricsURLs.map(\.description)
                == ["http://127.0.0.1:9000"])
        #expect(
            rejection(["--listen-metrics-urls=http://localhost:2379"])?.contains("needs the same port as") == true
        )
    }
}

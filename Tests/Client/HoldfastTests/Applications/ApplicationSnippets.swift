import HoldfastFoundation

// The code examples of the documentation for applications. `ExampleTests` and `TransactionScopeTests` run them.

struct Order: Codable {
    var id: String
    var article: String
    var count: Int
}

actor Shop {
    let client: HoldfastClient
    var shipped = 0

    init(_ client: HoldfastClient) { self.client = client.withPrefix("shop/") }

    /// Takes an order if there is enough stock. Sending the same order again changes nothing.
    func accept(_ order: Order) async throws -> Bool {
        try await client.transaction { t in
            guard try await t.get("orders/\(order.id)") == nil else { return true }
            let stock: Int = try await t.get("stock/\(order.article)")?.decoded() ?? 0
            guard stock >= order.count else { return false }
            t.put("stock/\(order.article)", try .json(stock - order.count))
            t.put("orders/\(order.id)", try .json(order))
            t.put(try .json(order), into: client.queue("shipping"))
            return true
        }
    }

    /// Ships each order, also if this process is killed meanwhile. Any number of processes can do this.
    func ship() async throws {
        try await client.queue("shipping").work { item in
            let order: Order = try item.value.decoded()
            try await item.complete { $0.put("shipped/\(order.id)", "attempt \(item.attempt)") }
            self.shipped += 1
        }
    }

    /// Keeps the sales of each article up to date, and counts each order once.
    func report() async throws {
        try await client.changeFeed("sales", of: .prefix("orders/")).follow { orders in
            try await client.delete(.prefix("sales/"))
            for try await page in orders {
                for found in page {
                    let order: Order = try found.value.decoded()
                    try await client.counter("sales/\(order.article)").add(order.count)
                }
            }
        } apply: { batch, operations in
            var added: [String: Int] = [:]
            for case .put(let found, _) in batch.events {
                let order: Order = try found.value.decoded()
                added[order.article, default: 0] += order.count
            }
            for (article, count) in added {
                let before = try await client.counter("sales/\(article)").value()
                operations.put("sales/\(article)", "\(before + count)")
            }
        }
    }
}

struct Booking: Codable {
    var guest: String
    var nights: Range<Int>
}

func book(_ booking: Booking, room: String, _ client: HoldfastClient) async throws -> Bool {
    try await client.transaction { t in
        for other in try await t.range(.prefix("bookings/\(room)/")) {
            if try other.value.decoded(as: Booking.self).nights.overlaps(booking.nights) { return false }
        }
        t.put("bookings/\(room)/\(booking.nights.lowerBound)", try .json(booking))
        return true
    }
}

enum ApplicationSnippets {
    static func stock(_ client: HoldfastClient) async throws {
        if let left = try await client.counter("stock/lamp").add(-1, within: 0...500) {
            print("sold;", left, "left")
        }
    }

    static func signUp(_ client: HoldfastClient) async throws {
        let names = [ClaimRequest("ann", in: "users", for: "7"), ClaimRequest("ann@mail.test", in: "emails", for: "7")]
        switch try await client.claimAll(names, id: RequestID("sign-up-7"), writing: { $0.put("accounts/7", "Ann") }) {
        case .granted: try await client.put("codes/7", "4711", timeToLive: .seconds(600))
        case .taken(let taken): print("choose another", taken.map(\.value))
        }
    }

    static func orderID(_ client: HoldfastClient) async throws {
        try await client.put("orders/17", "paid", id: RequestID("payment-17"))
        try await client.topic("events").publish("order 17 paid", id: RequestID("event-17"))
    }

    static func feed(_ client: HoldfastClient) async throws {
        try await client.changeFeed("copies", of: .prefix("users/")).follow { users in
            try await client.delete(.prefix("copies/"))
            for try await page in users {
                for user in page { try await client.put("copies/\(user.key)", user.value) }
            }
        } apply: { batch, operations in
            for change in batch.events {
                switch change {
                case .put(let user, _): operations.put("copies/\(user.key)", user.value)
                case .deleted(let key, _, _): operations.delete("copies/\(key)")
                }
            }
        }
    }

    static func queue(_ client: HoldfastClient) async throws {
        try await client.queue("mail").put("welcome ann")
        try await client.queue("mail").work(.init(attempts: 5, delay: .seconds(30))) { item in
            print("sending", item.value, "in attempt", item.attempt)
        }
    }

    static func consume(_ client: HoldfastClient) async throws {
        try await client.topic("events").consume(inGroup: "mailers", partitions: 8) { message in
            print(message.offset, message.value)
        }
    }

    static func exactlyOnce(_ client: HoldfastClient) async throws {
        let worker = PartitionMember("worker-7", metadata: "host-a:8080")
        let topic = client.topic("visits")
        try await topic.consumeGroup("counters", as: worker, key: \.value.asKey) { consumer in
            while let visits = try await consumer.next(atMost: 50) {
                try await consumer.commit { transaction in
                    for visit in visits {
                        let count = Int(try await transaction.get("visits/\(visit.value)")?.text ?? "") ?? 0
                        transaction.put("visits/\(visit.value)", "\(count + 1)")
                    }
                }
            }
        }
    }

    static func lastCheckpoint(_ client: HoldfastClient) async throws {
        let group = client.partitions(of: "orders")
        try await group.join(as: PartitionMember("worker-7"), grace: .seconds(10)) { partition in
            var rounds = 0
            while await !partition.waitForStop(atMost: .seconds(1)) { rounds += 1 }
            try await client.put("orders/\(partition.number)/rounds", "\(rounds)")
        }
    }

    static func savedCache(_ client: HoldfastClient) async throws {
        try await client.withCache(of: .prefix("config/"), savedIn: "/var/lib/shop/config.cache") { config in
            if config.age > .seconds(60) { print("the configuration may be", config.age, "old") }
            print(config["config/region"]?.value ?? "nowhere")
        }
    }

    static func resultWithRelease(_ client: HoldfastClient) async throws {
        try await client.withLock("jobs/report", maxHold: .seconds(600)) { lock in
            lock.writeOnRelease { $0.put("reports/last", "done") }
        }
    }

    static func lockTimeout(_ client: HoldfastClient) async throws {
        do {
            try await client.withLocks(["accounts/ann", "accounts/bob"], timeout: .seconds(5)) { _ in
                try await client.put("transfers/17", "done")
            }
        } catch let error as HoldfastError {
            guard error.code == .lockTimeout else { throw error }
            print("still held by", error.holders)
        }
    }

    static func campaign(_ client: HoldfastClient) async throws {
        try await client.campaign(in: "scheduler", announcing: "host-a:8080") { _ in
            while true {
                try await client.put("last-round", "done")
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    static func errors(_ client: HoldfastClient) async throws {
        do {
            try await client.put("orders/17", "paid")
        } catch {
            switch error.kind {
            case .unavailable: print("try again later; the outcome is", error.outcome)
            case .lost: print("another process has the lock now")
            default: throw error
            }
        }
    }

    static func values(_ client: HoldfastClient) async throws {
        let shop = client.withPrefix("shop/")
        let key = "regions/" + "eu"
        try await shop.put(key, .json(["zones": 3]))
        let region: [String: Int]? = try await shop.get(key).content?.value.decoded()
        print(region ?? [:])
    }
}

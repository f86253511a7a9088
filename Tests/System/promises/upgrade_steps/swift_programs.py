"""The steps for programs that use the Swift library, in the order of the changelog. See functions.sh."""

from step import Step, swift

# It succeeds at the message 500, or when it learns that messages are gone.
GROUP_WORKER = swift("""
    do {
        try await client.topic("t").consume(inGroup: "g", partitions: 1, timeToLive: .seconds(3)) {
            if $0.value == "500" { exit(0) }
        }
    } catch {
        print(error)
        exit((error as? HoldfastError)?.code == .offsetGone ? 0 : 1)
    }""")

STEPS = [
    Step("deprecated names", swift("""
         configuration.[-writesOnce-]{+usesIdempotentWrites+} = true
         ---
         _ = try await client.put("key", "value")""") + 'is "$(./program; value key)" value', "writesOnce"),
    Step("`WorkQueue.take()`", swift("""
         let mail = client.queue("mail")
         [-print(try await mail.take())-]
         {+_ = try await client.withSession { try await mail.workOnce(in: $0) { print($0.value) } }+}
         """) + 'is "$(./program)" item', "error: .*'take'", "holdfast queue put mail item"),
    Step("`sessionExpired`", swift("""
         do {
             try await client.withLock("job", {+waitAtMost: .seconds(4), +}timeToLive: .seconds(3)) { _ in }
         } catch { print("has given up:", error) }""") + """
         hold job --ttl 60s
         timeout 25 ./program >output & waiter=$!
         eventually eval 'holdfast lock job --who | grep -q waits'
         stop; wait $waiter || fail 'it still waits'
         has "has given up" "$(cat output)" """, "it still waits"),
    Step("a topic's limit with nil", swift("""
         try await client.topic("t").configure(keeping: .init(messages: [-nil-]{+0+}))""") + """
         ./program; has "keeps everything" "$(holdfast topic info t)" """, "keeps at most 2",
         "holdfast topic configure t --messages 2"),
    Step("a topic's limit with nil", swift("""
         var settings = PartitionSettings(partitions: 4)
         settings.standbys = 1
         {+settings.note = ""+}
         try await client.partitions(of: "g").configure(settings)
         """) + './program; shown=$(holdfast partition show g); lacks maintenance "$shown"',
         "'maintenance' is in", "holdfast partition configure g --partitions 4 --note maintenance"),
    Step("permission for the feed's lock", swift("""
         configuration.user = .init("app", password: "pw")
         ---
         try await client.changeFeed("f", of: .prefix("users/")).follow { _ in
             try await client.put("users/rebuilt", "yes")
         } apply: { _, _ in }""") + """
         {+holdfast role grant-permission app readwrite --feed f+}
         run_until 'is "$(value users/rebuilt)" yes' ./program""", "permission denied",
         "enable_authentication; add_user app 'readwrite users/ --prefix' 'readwrite holdfast/feeds/f'"),
    Step("a Swift program under", swift("""
         {+configuration.fencingTokens = []+}
         ---
         _ = try await client.put("key", "value")""") + "there lock job -- ./program", "STALE_TOKEN|staleToken",
         "member 3379"),
    Step("`offsetGone` from", GROUP_WORKER + """
         {+holdfast topic reset t g --to oldest+}
         timeout 20 ./program || fail "it still waits" """, "it still waits", GROUP_WORKER + """
         holdfast topic configure t --messages 1; holdfast topic publish t first
         run_until 'holdfast topic info t | grep "next offset 2"' ./program
         seq 500 | holdfast topic publish t --lines; holdfast topic configure t --messages 2"""),
    Step("a cache is saved", swift("""
         try await client.withCache(of: .prefix("config/"), savedIn: "config") { _ in }""") + """
         {+rm config+}
         ./program""", "config", "echo 'region = eu' >config"),
]

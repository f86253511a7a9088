"""The steps for those who run clusters, in the order of the changelog. functions.sh has what the programs call."""

from step import Step, python

SECOND = "member 3379\n"
AUTHENTICATION = "enable_authentication\n"
CERTIFICATE = """openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=member \\
                     -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out cert.pem"""
RANGE = """post /v3/kv/range '{"key": "YQ=="}'"""

STARTS = [
    Step("as ignored beside `--config-file`", r"""
         printf 'name: m2379\ndata-dir: m2379\n' >member.yaml
         serve --config-file member.yaml [---max-request-bytes 100000-]
         printf %0200000d 0 | holdfast put key""", "too large"),
    Step("two sources", "[-ETCD_CORS=http://old.example-] restart --cors http://new.example", "(?s)has ended.*cors"),
    Step("but no `https` URL", "restart [---auto-tls-]", "(?s)has ended.*https"),
    Step("also has an `http` URL", """
         restart --cert-file cert.pem --key-file key.pem --client-cert-auth --trusted-ca-file cert.pem \\
             --listen-client-urls https://127.0.0.1:2379,http://[-0.0.0.0-]{+127.0.0.1+}:4379""",
         "(?s)has ended.*http://0.0.0.0", CERTIFICATE),
    Step("listens on `0.0.0.0`", """
         restart --listen-client-urls http://[-0.0.0.0-]{+127.0.0.1+}:2379
         fails curl -s 'http://[::1]:2379/version'""", "it has succeeded"),
    Step("unknown key", "ETCD_BACKUP_[-DIR-]{+DIRECTORY+}=backups restart", "(?s)has ended.*ETCD_BACKUP_DIR"),
    Step("a fraction of a millisecond", r"""
         printf 'name: m2379\ndata-dir: m2379\nlog-verify-interval: 24{+h+}\n' >member.yaml
         serve --config-file member.yaml""", "(?s)has ended.*whole number of milliseconds"),
    Step("from `setup` of 0.3.0", """
         {+sed -i 's/state: new/state: existing/' prod/members/a/holdfast.yaml+}
         restart; is "$(value key)" kept
         stop; rm -r prod/members/a/data
         {+fails+} restart""", None, "member_from_setup; holdfast put key kept"),
    Step("still has `--force-new-cluster`", """
         ports=(2379 3379); [-echo --force-new-cluster >>2379.flags-]
         restart""", "were added since", """
         restart --force-new-cluster; holdfast member add m3379 --peer-urls http://127.0.0.1:3380
         define 3379 --initial-cluster-state existing \\
             --initial-cluster m2379=http://127.0.0.1:2380,m3379=http://127.0.0.1:3380
         mapfile -t flags <3379.flags; launch 3379 "${flags[@]}"; await 3379
         stop 2379; stop 3379; ports=()  # The program itself is the first start after the upgrade."""),
    Step("cannot execute its `--backup-command`", """
         touch upload; {+cp /bin/true upload; chmod +x upload+}
         restart --backup-directory backups --backup-log-interval 10s --backup-command $PWD/upload""", "can execute"),
    Step("`--backup-command` without", """
         restart --backup-directory backups --backup-command /bin/true {+--backup-log-interval 10s+}""",
         "set --backup-log-interval"),
    Step("its default directory is empty", "serve --name a {+--data-dir a.holdfast+}", "but a.etcd has",
         "serve --name a --data-dir a.etcd"),
    Step("of another origin", f"restart {{+--cors http://app.example+}}; {RANGE} -H 'Origin: http://app.example'",
         "403"),
    Step("does not advertise", f"""
         restart {{+--cors http://store:2379+}}
         {RANGE} -H 'Host: store:2379' -H 'Origin: http://store:2379'""", "421"),
    Step("certificate of `--auto-tls`", """
         {+rm -r m2379/fixtures/client+}
         restart --auto-tls --listen-client-urls https://127.0.0.1:2379
         has [-P-521-]{+P-256+} "$(openssl x509 -text -in m2379/fixtures/client/cert.pem | grep CURVE)" """, None,
         "restart --auto-tls --listen-client-urls https://127.0.0.1:2379"),
    # Both branches count. This one is not executed, because the build of 0.3.0 without optimisation is too slow for it.
    Step("very large ranges", python("""
         read = {"key": b"k/", "range_end": b"k0", "sort_target": "MOD", "sort_order": "DESCEND", "limit": 1}
         reads = [{"request_range": read}] * 127
         {+post("/v3/kv/range", **read)+}
         post("/v3/kv/txn", success=[{"request_put": {"key": b"sum"}}][-, failure=reads-])"""),
         "so many keys", python("""
         for part in range(10):
             holdfast.transaction([], [Put(f"k/{part}/{number}", "") for number in range(128)])""")),
    Step("limit of open files", "ulimit -n [-1000-]{+1400+}; restart\n" + python("""
         connections = []
         for _ in range(746):
             connections.append(connection := socket.create_connection(("127.0.0.1", 2379)))
             connection.sendall(b"GET /version HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n")
             assert b"200" in connection.recv(1000), "closed" """), "closed|reset"),
]

FINISH = [
    Step("a million numbers a second", """
         post /holdfast/v1/unique/allocate '{"sequence": "s", "count": [-9000000000000000-]{+1000000+}}'""",
         "microseconds since 1970"),
    Step("watch old revisions", """
         restart --quota-backend-bytes 8000000 {+--auto-compaction-retention 0+}
         holdfast put first 1; first=$(revision)
         for _ in $(seq 8); do printf %0500000d 0 | holdfast put key; done
         stays 10 holdfast get first --rev $first""", "compacted"),
    # The step is five times the pause, and some room for a busy machine.
    Step("members often pause", """
         restart --election-timeout [-5000-]{+15000+}; sleep 3
         is_leader() { curl -s 127.0.0.1:$1/metrics | grep -qx 'etcd_server_is_leader 1'; }
         for port in 2379 3379 4379; do if is_leader $port; then leader=$port; fi; done
         kill -STOP $(cat $leader.pid); sleep 2; kill -CONT $(cat $leader.pid)
         stays 2 is_leader $leader""", "has not stayed so", "three_members"),
    Step("compacts with `--physical`", """
         holdfast put key 1; holdfast compaction $(revision) [---physical-]
         has ann "$(holdfast unique blocks users)" """, "'ann' is not in", """
         holdfast unique configure users --quarantine 1h
         holdfast unique claim users ann 1; holdfast unique release users ann 1"""),
    Step("a prefix with a quota", """
         {+holdfast quota set prefix app/ --keys 20+}
         holdfast topic configure app/events; for n in 1 2 3 4 5; do holdfast topic publish app/events $n; done""",
         "quota", "holdfast quota set prefix app/ --keys 3"),
    Step("4,096 locks", python("""
         leases = [post("/v3/lease/grant", TTL=600)["ID"] for _ in range([-1-]{+2+})]
         for part in range(40):
             claim = {"action": "CLAIM", "namespace": "users", "owner": "ann", "lease": leases[part % len(leases)]}
             post("/holdfast/v1/unique/change", changes=[claim | {"value": f"{part}-{n}"} for n in range(32)])"""),
         "2,?048", "holdfast unique configure users --index-owners"),
    Step("changes the lease of a key", """
         post /v3/lease/grant '{"ID": 7, "TTL": 600}'; holdfast put web/7 old --lease 7
         holdfast put web/7 new {+--ignore-lease+}""", "EXISTS"),
    Step("one name for different locks", "hold job; exits_with 0 timeout 10 etcdctl lock [-job-]{+other+} true",
         "exit code (124|1) "),
]

MONITORING = [
    Step("reads the client port", """
         restart {+--listen-metrics-urls http://127.0.0.1:2381+}
         has 'topic="t"' "$(curl -s 127.0.0.1:[-2379-]{+2381+}/metrics | grep consumer_lag)" """, "is not in",
         "holdfast topic configure t; consume t mailer; enable_authentication"),
    Step("`etcd_server_quota_backend_bytes`", """
         restart --quota-backend-bytes -1
         is "$(curl -s 127.0.0.1:2379/metrics | sed -n 's/^etcd_server_quota_backend_bytes //p')" [-0-]{+-1+}""",
         "found '-1'"),
    Step("`lost a session`", """
         holdfast queue put mail item
         holdfast queue work mail --ttl 2 -- sh -c 'touch ran; exec sleep 600' 2>log &
         eventually rm ran; kill -STOP $(cat 2379.pid)
         eventually grep -E '(lost{+|suspended+}) a session' log""", "has not happened"),
    Step("exit code 0 of `check`", """
         restart {+--stuck-after 10m+}
         holdfast topic configure t; holdfast topic publish t slow
         holdfast topic consume t mailer -- sleep 600 &
         sleep 65; stays 3 holdfast check""", "mailer"),
    Step("client port is closed", """
         echo --listen-client-urls=http://127.0.0.1:5379 >>4379.flags; restart; sleep 3
         fails holdfast check --timeout 5s --endpoints 127.0.0.1:2379{+,127.0.0.1:3379,127.0.0.1:4379+}""",
         "it has succeeded", "three_members"),
]

ADMINISTRATION = [
    Step("runs `defrag`", "stop 3379; stop 4379; [-holdfast defrag --timeout 3s-]", "Failed to defragment",
         "three_members"),
    Step("several people", """
         if is_upgraded; then holdfast setup prod --balancer store.example; fi
         [-$OLD-]{+holdfast+} setup prod""", "is not valid", "holdfast setup prod --members a=127.0.0.1"),
    Step("to start again", """
         member_from_setup; stop; rm -r prod/members/a/data
         {+holdfast setup prod --rebuild+}
         restart; holdfast put key value""", "no file new-cluster"),
    Step("uses a new cluster from `setup`", """
         member_from_setup; [-holdfast user add root:pw-]
         holdfast put key value""", "exists"),
    Step("founds a cluster", """
         serve --name new --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://store:2379 \\
             --data-dir {+$PWD/+}data""", "is relative"),
    Step("clear a CORRUPT alarm", """
         post /v3/maintenance/alarm '{"action": "ACTIVATE", "alarm": "CORRUPT"}'
         holdfast alarm disarm {+--force+}; holdfast put key value""", "--force"),
    Step("`member add`", "holdfast member add [-m2379-]{+second+} --learner --peer-urls http://127.0.0.1:3380",
         "m2379"),
    Step("must not record values", """
         holdfast audit configure app/keys/ {+--values=false+}; holdfast put app/keys/one secret
         lacks secret "$(holdfast audit app/)" """, "'secret' is in", "holdfast audit configure app/ --values"),
    Step("disable an audited range", """
         {+holdfast audit configure app/keys/ --values+}
         holdfast audit disable app/keys/""", "would then record",
         "holdfast audit configure app/ --values; holdfast audit configure app/keys/"),
]

# The member has made a backup, and the moment `$early` lies after it.
SCHEDULED = """member 2379 --backup-directory backups; eventually grep -q "backup verified" 2379.log
               holdfast user add ann:pw; holdfast put key early; early=$(revision)
               """
RESTORE = "holdfast snapshot restore backups --to-revision $early --single-member --name new --data-dir new"

BACKUPS = [
    Step("at a member with `--backup-recipient`", """
         holdfast snapshot save backup.db
         holdfast snapshot status backup.db {+--identity prod/authority/backup.key+}""", "encrypted",
         "member_from_setup"),
    Step("without a quorum", "stop 3379; stop 4379; holdfast snapshot save backup.db --timeout 5s {+--rescue+}",
         "--rescue", "three_members"),
    Step("saves to one path", "{+mv backup.db other.db+}\nholdfast snapshot save backup.db", "another cluster",
         SECOND + "there put key value; there snapshot save backup.db"),
    Step("an invalid endpoint", "holdfast snapshot save backup.db --dial-timeout [-soon-]{+2s+}", "soon"),
    Step("writes to `-`", "holdfast snapshot save [---]{+backup.db+}", "standard output"),
    Step("writes to `-`", "holdfast snapshot save backup.[-age-]{+db+}", "--recipient"),
    Step("must bring back users", f"""
         stop; {RESTORE} {{+--restore-access+}}
         serve --name new --data-dir new; holdfast user get ann""", "not found",
         SCHEDULED + "enable_authentication; holdfast put key early; early=$(revision)\n"
         "holdfast user delete ann; holdfast put key late"),
    Step("a moment before `auth enable`", f"stop; [-fails-] {RESTORE}", "(?s)authentication is enabled.*has succeeded",
         SCHEDULED + "enable_authentication; holdfast put key late"),
    Step("with `--keep-revisions`", f"stop; {RESTORE} [---keep-revisions-]", "fencing tokens twice",
         SCHEDULED + "holdfast put key late"),
    Step("must work at once", """
         holdfast lock job --ttl 60 -- holdfast snapshot save backup.db
         holdfast snapshot restore backup.db --single-member --name new --data-dir new
         serve --name new --data-dir new; {+holdfast recovery finish+}
         exits_with 0 holdfast lock other --wait 0s -- true""", "exit code 75"),
]

GRANT = "holdfast role grant-permission app"
SHOP = """member_from_setup; echo pw | holdfast auth enable --add-root
          holdfast cert issue prod shop --grant shop/
          as_shop() { (. prod/users/shop/env && holdfast put shop/key value); }
          add_again() { holdfast user add shop --no-password; holdfast user grant-role shop shop; }
          """

USERS = [
    Step("gets a new password", """
         hold job --ttl 3 --user [-app-]{+second+}:pw
         holdfast user [-passwd app --new-user-password new-]{+delete app+}
         stays 5 kill -0 $!""", "password has changed",
         AUTHENTICATION + "add_user app 'readwrite --lock job'; add_user second 'readwrite --lock job'"),
    Step("keep its certificate", """
         holdfast user delete shop; add_again
         {+holdfast cert accept prod/users/shop/user.crt+}
         as_shop""", "cert accept", SHOP),
    Step("others may have its key", """
         {+holdfast cert revoke prod/users/shop/user.crt+}
         add_again; {+fails+} as_shop""", None, SHOP + "holdfast user delete shop"),
    Step("more than 72 bytes", """
         holdfast get key --user app:$long
         holdfast user passwd app --new-user-password [-$long-]{+short+}""", "72", AUTHENTICATION + """
         long=$(printf %080d 0); add_user app 'read key'; holdfast user passwd app --new-user-password $long"""),
    Step("sets an empty password", """
         post /v3/auth/user/add '{"name": "app"{+, "options": {"no_password": true}+}}'""", "password is empty"),
    Step("byte order mark", """
         {+holdfast user passwd app --interactive=false <password+}
         env -u HOLDFAST_USER holdfast get key --user app <password""", "authentication failed", AUTHENTICATION + r"""
         add_user app 'read key'; printf '\xef\xbb\xbfsecret\n' >password
         holdfast user passwd app --interactive=false <password"""),
    Step("`auth enable --add-root`", "echo other | holdfast auth enable [---add-root-]", "exists already",
         "holdfast user add root:pw"),
    Step("that has other roles", "holdfast cert issue prod shop [---grant shop/-]; as_shop", "has the role team",
         SHOP + "holdfast role add team; holdfast user grant-role shop team"),
    Step("as `hold` does", "holdfast cert issue prod holdings --grant hold{+/+}", "all applications share", SHOP),
    Step("a permission from `--queue`", f"""
         {{+{GRANT} readwrite --queue mail+}}
         holdfast queue put mail item; holdfast queue work mail --limit 1 --user app:pw -- true
         {{+fails+}} holdfast get mail/password --user app:pw""", None,
         AUTHENTICATION + "add_user app 'readwrite --queue mail'"),
    Step("you grant `--queue`", f"""
         add_user app 'readwrite --queue mail'; {{+{GRANT} readwrite mail/ --prefix+}}
         holdfast queue put mail item; $OLD queue work mail --limit 1 --user app:pw -- true""", "permission denied",
         AUTHENTICATION),
    Step("`--queue P --prefix`", f"""
         add_user app [-'readwrite --queue mail --prefix'-]{{+'readwrite mail --prefix'+}}
         {{+{GRANT} readwrite --lock holdfast/queues/mail --prefix+}}
         holdfast queue put mail2 item; holdfast queue work mail2 --limit 1 --user app:pw -- true""",
         "would grant all keys", AUTHENTICATION),
    Step("only `write`", f"""
         {{+{GRANT} readwrite services/web/ --prefix+}}
         holdfast service register web one --user app:pw -- sleep 1""", "readwrite services/web/",
         AUTHENTICATION + "add_user app 'write services/web/ --prefix'"),
    Step("only `write`", "[-$OLD-]{+holdfast+} lock job --user app:pw -- sleep 1", None,
         AUTHENTICATION + "add_user app 'write --lock job'"),
    Step("`topic reset` for a consumer group", f"""
         {{+{GRANT} read --group billing+}}
         holdfast topic reset t billing --forget --user app:pw""", "read --group", AUTHENTICATION + """
         holdfast topic configure t; consume t billing --group; add_user app 'readwrite --consume t'"""),
    Step("the consumers' locks", f"""
         {{+{GRANT} readwrite --consume orders/eu+}}
         holdfast lock holdfast/consumers/orders/eu/mailer --user app:pw -- true""", "permission denied",
         AUTHENTICATION + "add_user app 'readwrite --consume orders'"),
    Step("`--hide-owners`", """
         {+eval "$(holdfast unique get users ann --user app:pw 2>&1 | grep -o 'holdfast role grant-permission.*' |
                   sed 's/ROLE/app/')"+}
         has account-7 "$(holdfast unique get users ann --user app:pw)" """,
         "shows its owner only", AUTHENTICATION + """
         holdfast unique configure users --hide-owners; holdfast unique claim users ann account-7
         add_user app 'read --namespace users'"""),
]

KEY = "holdfast put app/key value\n"
MAKE_MIRROR = "holdfast make-mirror 127.0.0.1:3379 --prefix app/"
COPY = f"run_until 'there get app/key | grep value' {MAKE_MIRROR}"

MIRRORS = [
    Step("without `--lease-grace`", """
         start_etcd; lease=$(etcdctl --endpoints 127.0.0.1:3379 lease grant 600 | cut -d' ' -f2)
         holdfast migrate --from 127.0.0.1:3379 --to 127.0.0.1:2379; kill $!
         {+holdfast recovery finish+}
         left=$(holdfast lease timetolive $lease | grep -oP 'remaining.\\K[0-9]+')
         ((left <= 900)) || fail "the lease does not expire" """, "does not expire"),
    Step("a mirror copies", """
         run_until 'grep "and following" log' sh -c \\
             'exec holdfast mirror start --from 127.0.0.1:2379 --to 127.0.0.1:3379 >log 2>&1'
         stop; unset HOLDFAST_USER
         holdfast mirror takeover --force --to 127.0.0.1:3379 {+--user root:pw+}""", "user name is empty",
         SECOND + KEY + AUTHENTICATION),
    Step("`make-mirror` copies from", f"{COPY} {{+--allow-no-auth+}}", "--allow-no-auth",
         SECOND + KEY + AUTHENTICATION),
    Step("`make-mirror` logs in", f"""
         {{+{GRANT} read holdfast/mirrors/ --prefix
           there role grant-permission app readwrite holdfast/mirrors/ --prefix+}}
         {COPY} --user app:pw --dest-user app:pw""", "holdfast/mirrors/", SECOND + KEY + """
         enable_authentication --endpoints 127.0.0.1:3379; enable_authentication; add_user app 'read app/ --prefix'
         HOLDFAST_ENDPOINTS=127.0.0.1:3379 add_user app 'readwrite app/ --prefix'"""),
    Step("a range that has keys", f"{{+{MAKE_MIRROR} --reset+}}\n{COPY}", "--reset",
         SECOND + KEY + "there put app/own 1"),
    Step("with the same prefixes", f"""
         {COPY} {{+--name first+}}
         export HOLDFAST_ENDPOINTS=127.0.0.1:4379; holdfast put app/other value
         {{+{MAKE_MIRROR} --name second --reset+}}
         run_until 'there get app/other | grep value' {MAKE_MIRROR} {{+--name second+}}""", "--name",
         SECOND + KEY + "member 4379"),
]

TOPIC = SECOND + "holdfast topic configure t; holdfast topic publish t first\n"
RELAY = "holdfast relay t --to 127.0.0.1:3379"
RELAY_ONE = f"""holdfast topic publish t "message $((++count))"
                run_until 'there topic subscribe t --from oldest --no-follow | grep "message $count"' {RELAY}"""

RELAYS = [
    Step("names the consumer `relay/NAME`", f"""
         holdfast topic reset t relay/t --forget
         {RELAY_ONE}
         holdfast topic reset t [-relay/t-]{{+$(holdfast topic info t | grep -o 'relay/t@[^:]*')+}} --forget""",
         "has no consumer", TOPIC + RELAY_ONE),
    Step("`relay` logs in", f"{{+{GRANT} read holdfast/relays/ --prefix+}}\n{RELAY_ONE} --user app:pw",
         "holdfast/relays/", TOPIC + AUTHENTICATION + "add_user app 'readwrite --consume t'"),
    Step("`topic reset` for a relay", f"[-holdfast topic reset t relay/t --to next-]{{+{RELAY} --reset next+}}",
         "--reset", TOPIC + RELAY_ONE),
    Step("its target has messages", f"{{+{RELAY} --reset oldest+}}\n{RELAY_ONE}", "--reset",
         TOPIC + "there topic configure t; there topic publish t own"),
    Step("a relay another name", f"""
         {{+there del holdfast/relays/t+}}
         {RELAY} --into t --name new --reset next""", "already copies", TOPIC + RELAY_ONE),
    Step("must miss nothing", f"""
         {{+{RELAY} --reset oldest+}}
         stop 3379; exits_with 124 timeout 5 {RELAY}
         holdfast topic configure t --messages 1
         for _ in 1 2 3; do seq 500 | holdfast topic publish t --lines; done
         member 3379; exits_with 1 timeout 10 {RELAY}""", "exit code 124 instead of 1", TOPIC),
    Step("`--reset continue` for a relay", f"{RELAY} --reset [-continue-]{{+oldest+}}", "position", TOPIC),
    Step("its target was deleted", f"there topic delete t\n{{+{RELAY} --reset continue+}}\n{RELAY_ONE}",
         "--reset", TOPIC + RELAY_ONE),
]

STEPS = [*STARTS, *FINISH, *MONITORING, *ADMINISTRATION, *BACKUPS, *USERS, *MIRRORS, *RELAYS]

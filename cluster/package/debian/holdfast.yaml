# Settings of the Holdfast member on this machine. Each flag of `holdfast serve --help` is a key, and etcd's
# configuration files work unchanged. After a change, run: systemctl restart holdfast
#
# Edit this file BEFORE the first start, which records the member's identity and cluster in data-dir. Unchanged, it
# starts a cluster of one member that only this machine can reach. To undo such a start, stop the service and delete the
# contents of data-dir, which deletes all keys.

# Directory for the Raft log and snapshots. Another directory also needs ReadWritePaths= in the unit.
data-dir: /var/lib/holdfast

## Cluster. The example is the first of three members.

# Name of this member, as in initial-cluster.
#name: m1

# Where to listen for clients and for other members, with IP addresses (default: localhost).
# Without TLS, every host that reaches these ports can read and write all keys.
#listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
#listen-peer-urls: http://10.0.0.1:2380

# Where clients and other members reach this one, also with host names (default: the URLs above).
#advertise-client-urls: http://10.0.0.1:2379
#initial-advertise-peer-urls: http://10.0.0.1:2380

# Names and peer URLs of all members, and a token that distinguishes this cluster from others. Equal on all members.
#initial-cluster: m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380
#initial-cluster-token: my-cluster

# new, or existing to join a cluster after `holdfast member add`.
#initial-cluster-state: new

## Limits and log.

# Maximum store size in bytes, old revisions included. The whole store is in memory.
#quota-backend-bytes: 2147483648

# Maximum memory of the process. Set it if other programs share the machine.
#memory-limit: 4GiB

# How long to keep old revisions (default: until the store exceeds 80 % of its maximum size).
#auto-compaction-retention: 8h

# debug, info, warn or error. To read the log, run: journalctl -u holdfast
#log-level: info

## TLS, for URLs that begin with https. The user holdfast must be able to read the files.
## `holdfast setup` makes them, and a complete configuration file for each member.

# With trusted-ca-file, clients need a certificate from one of these CAs.
#client-transport-security:
#  cert-file: /etc/holdfast/server.crt
#  key-file: /etc/holdfast/server.key
#  trusted-ca-file: /etc/holdfast/client-ca.crt

# Peers need a CA of their own. With that of the clients, every application could connect as a member.
#peer-transport-security:
#  cert-file: /etc/holdfast/peer.crt
#  key-file: /etc/holdfast/peer.key
#  trusted-ca-file: /etc/holdfast/peer-ca.crt
#  client-cert-auth: true

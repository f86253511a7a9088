# The release that lifecycle.py resizes, damages and backs up.
tls:
  client: {secretName: server, adminSecretName: admin}
  peer: {secretName: peer}
auth: {secretName: root}
backup: {enabled: true, keep: 2}
settings:
  quota-backend-bytes: 4294967296
  auto-compaction-retention: 8h
  quota-compaction: false
  bcrypt-cost: 4

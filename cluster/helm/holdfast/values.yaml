# Sources/Manual/tasks/set-up/kubernetes.md explains how to install, resize, back up and restore a cluster.

image:
  # No public registry has the image. Push it to yours, and set its name here.
  repository: holdfast
  # Default: the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets for the registry.
  pullSecrets: []

# Number of members: 1, 3, 5 or 7. Change it with `helm upgrade`, never with `kubectl scale`.
replicaCount: 3

# These two are part of the members' URLs, and cannot be changed after the installation.
# Default name: RELEASE-holdfast, or RELEASE if that contains "holdfast".
fullnameOverride: ""
clusterDomain: cluster.local

# Flags of `holdfast serve` without their dashes, such as `auto-compaction-retention: 8h`.
settings: {}

# The volume of each member. Plan 1 GiB and five times the size of the store.
# Neither value can be changed after the installation; to grow the volumes, edit their claims.
persistence:
  size: 12Gi
  # Default: the default class of the Kubernetes cluster.
  storageClass: ""

# true: a port without a secret below has no TLS, and any pod that reaches it can read and write.
insecure: false

# Each secret has the keys tls.crt, tls.key and ca.crt. For a port without a secret the chart makes the certificates.
tls:
  client:
    # The members' certificate for clients, and the CA that verifies members and clients.
    secretName: ""
    # Whether clients need a certificate.
    requireCertificate: true
    # The client certificate of the chart's scripts. Default: the one in secretName.
    adminSecretName: ""
  peer:
    # The members' certificate for each other. Whether they use TLS cannot be changed after the installation.
    secretName: ""

auth:
  # If you enable authentication: a secret with the keys username and password of a user with the role root.
  # It is not needed if the chart makes the certificates, and clients need one: the scripts then have that of root.
  secretName: ""

# How long a script waits for other pods or for a membership change before it fails.
waitSeconds: 240

backup:
  enabled: false
  schedule: "0 3 * * *"
  # Number of backups to keep; 0 keeps all.
  keep: 14
  timeoutSeconds: 1800
  # Public keys of age, to which backups are encrypted. Default: the members' --backup-recipient, if they have one.
  recipients: []
  # The claim to write to. Default: the chart creates one, which `helm uninstall` keeps.
  existingClaim: ""
  size: 40Gi
  storageClass: ""
  accessMode: ReadWriteOnce

# A new cluster starts from this backup. It has no effect while any pod has data.
restore:
  # All pods mount this claim at the same time.
  existingClaim: ""
  # Path of the backup within the claim.
  file: ""
  # For an encrypted backup: a secret whose key `identity` is the file with the private key.
  identitySecretName: ""

# With limits.memory, members stay within nine tenths of it. The store can then take about a third; see the manual's page on memory.
resources:
  requests:
    cpu: 100m
    memory: 256Mi
jobResources:
  requests:
    cpu: 50m
    memory: 64Mi

# required: one member per node. preferred: members share a node if they must. Ignored if affinity is set.
antiAffinity: preferred
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

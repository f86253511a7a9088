# The values that no running release of this test has. Only the API server checks them.
image: {repository: registry.example/holdfast, tag: "1", pullPolicy: Always, pullSecrets: [registry]}
replicaCount: 7
fullnameOverride: the-longest-name-has-forty-five-characters-45
clusterDomain: cluster.example
persistence: {size: 20Gi, storageClass: fast}
tls:
  client: {secretName: server, requireCertificate: false}
backup: {enabled: true, existingClaim: backups}
resources:
  limits: {memory: 8Gi}
antiAffinity: required
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app.kubernetes.io/component: member}}}
nodeSelector: {disk: ssd}
tolerations: [{key: storage, operator: Exists}]
priorityClassName: storage
podAnnotations: {prometheus.io/port: "2381"}

apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "holdfast.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  # Also for five or seven members: during a resize the cluster has fewer voters than replicaCount.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "holdfast.memberLabels" . | nindent 6 }}

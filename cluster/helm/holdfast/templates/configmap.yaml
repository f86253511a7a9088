apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "holdfast.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
data:
  replicas: {{ .Values.replicaCount | int | quote }}
  {{- (.Files.Glob "scripts/{common,member,formed,backup}.sh").AsConfig | nindent 2 }}

# Gives each pod its DNS name. Members need these names to form a quorum, and so before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" . }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "holdfast.memberLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: metrics, port: 2381, targetPort: metrics}
---
# For clients: only ready members.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  selector: {{- include "holdfast.memberLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}

{{- include "holdfast.validate" . }}
{{- $name := include "holdfast.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount | int }}
  serviceName: {{ $name }}-members
  # No member is ready without a quorum, so a pod must not wait for the one before it.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels: {{- include "holdfast.memberLabels" . | nindent 6 }}
  # The template must not depend on replicaCount: a resize would restart all members.
  template:
    metadata:
      labels: {{- include "holdfast.memberLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      {{- if .Values.affinity }}
      affinity: {{ toJson .Values.affinity }}
      {{- else }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "holdfast.memberLabels" . | fromYaml)) }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $term }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $term }}
          {{- end }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson . }}
      {{- end }}
      initContainers:
        - name: prepare
          command: [/bin/sh, /etc/holdfast/scripts/member.sh, prepare]
          {{- include "holdfast.memberContainer" . | nindent 10 }}
          {{- if .Values.restore.identitySecretName }}
            - {name: identity, mountPath: /etc/holdfast/restore, readOnly: true}
          {{- end }}
      containers:
        - name: holdfast
          command: [/bin/sh, /etc/holdfast/scripts/member.sh, serve]
          {{- include "holdfast.memberContainer" . | nindent 10 }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # The service sends new connections here until every node has learnt that the pod is deleted.
          lifecycle:
            preStop:
              exec: {command: [/bin/sleep, "5"]}
          # The script may wait for waitSeconds. After that the member has ten minutes to read its log.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: {{ add 300 (div (int .Values.waitSeconds) 2) }}
          # /livez does not need a quorum: a restart would not bring one back.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          # Also ready as the target of a mirror or a migration: its command needs the service, and drains need ready pods.
          readinessProbe:
            httpGet: {path: "/readyz?exclude=migration", port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
      volumes:
        - {name: scripts, configMap: {name: {{ $name }}}}
        - {name: formed, configMap: {name: {{ $name }}-formed, optional: true}}
        - {name: run, emptyDir: {medium: Memory, sizeLimit: 1Mi}}
        {{- include "holdfast.adminVolume" . | nindent 8 }}
        {{- with include "holdfast.serverSecret" . }}
        - {name: client-tls, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
        {{- end }}
        {{- with include "holdfast.peerSecret" . }}
        - {name: peer-tls, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
        {{- end }}
        {{- with .Values.restore.identitySecretName }}
        # Optional, so that pods still start after the private key was deleted.
        - {name: identity, secret: {secretName: {{ quote . }}, defaultMode: 288, optional: true}} # 0440
        {{- end }}
        {{- with .Values.restore.existingClaim }}
        - {name: restore, persistentVolumeClaim: {claimName: {{ quote . }}, readOnly: true}}
        {{- end }}
  # Kubernetes keeps these claims when their pods or the StatefulSet are deleted.
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}

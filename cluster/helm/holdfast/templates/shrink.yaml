{{- $name := include "holdfast.name" . }}
{{- $events := "pre-upgrade,post-upgrade,pre-rollback,post-rollback" -}}
# The job has its own scripts, because the ConfigMap of the release is still the old one before an upgrade.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-shrink
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  {{- (.Files.Glob "scripts/{common,shrink}.sh").AsConfig | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The script retries by itself. By default the job ends before Helm's timeout of five minutes.
  backoffLimit: 0
  activeDeadlineSeconds: {{ add 45 (int .Values.waitSeconds) }}
  template:
    metadata:
      labels:
        {{- include "holdfast.releaseLabels" . | nindent 8 }}
        app.kubernetes.io/component: shrink
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: shrink
          command: [/bin/sh, /etc/holdfast/scripts/shrink.sh]
          {{- include "holdfast.container" . | nindent 10 }}
          resources: {{ .Values.jobResources | default dict | toJson }}
          env:
            {{- include "holdfast.scriptEnv" . | nindent 12 }}
            - {name: CHART_REPLICAS, value: {{ .Values.replicaCount | int | quote }}}
            - name: CHART_INSTALLED_REPLICAS
              valueFrom: {configMapKeyRef: {name: {{ $name }}, key: replicas, optional: true}}
          volumeMounts:
            {{- include "holdfast.scriptMounts" . | nindent 12 }}
      volumes:
        - {name: scripts, configMap: {name: {{ $name }}-shrink}}
        {{- with include "holdfast.adminSecret" . }}
        # The upgrade that renews this secret creates it only after the job.
        - {name: admin-tls, secret: {secretName: {{ quote . }}, defaultMode: 288, optional: true}} # 0440
        {{- end }}

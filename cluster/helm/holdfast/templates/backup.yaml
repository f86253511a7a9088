{{- define "holdfast.claimPod" -}}
metadata:
  labels:
    {{- include "holdfast.releaseLabels" . | nindent 4 }}
    app.kubernetes.io/component: backup
spec:
  {{- include "holdfast.pod" . | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: claim
      command: [/bin/sh, -c, "true"]
      {{- include "holdfast.container" . | nindent 6 }}
      resources: {{ .Values.jobResources | default dict | toJson }}
      volumeMounts:
        - {name: backup, mountPath: /backup}
  volumes:
    - {name: backup, persistentVolumeClaim: {claimName: {{ include "holdfast.name" . }}-backup}}
{{- end }}

{{- if .Values.backup.enabled }}
{{- $name := include "holdfast.name" . -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ add (int .Values.waitSeconds) (int .Values.backup.timeoutSeconds) }}
      template:
        metadata:
          labels:
            {{- include "holdfast.releaseLabels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "holdfast.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              command: [/bin/sh, /etc/holdfast/scripts/backup.sh]
              {{- include "holdfast.container" . | nindent 14 }}
              resources: {{ .Values.jobResources | default dict | toJson }}
              env:
                {{- include "holdfast.scriptEnv" . | nindent 16 }}
                - {name: CHART_KEEP, value: {{ .Values.backup.keep | int | quote }}}
                - {name: CHART_RECIPIENTS, value: {{ .Values.backup.recipients | default list | join "," | quote }}}
                - {name: CHART_TIMEOUT_SECONDS, value: {{ .Values.backup.timeoutSeconds | int | quote }}}
              volumeMounts:
                {{- include "holdfast.scriptMounts" . | nindent 16 }}
                - {name: backup, mountPath: /backup}
          volumes:
            - {name: scripts, configMap: {name: {{ $name }}}}
            - name: backup
              persistentVolumeClaim:
                claimName: {{ .Values.backup.existingClaim | default (printf "%s-backup" $name) | quote }}
            {{- include "holdfast.adminVolume" . | nindent 12 }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ .Values.backup.accessMode }}]
  {{- with .Values.backup.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.backup.size }}
---
# Most storage classes bind a claim only when a pod mounts it, and `helm --wait` waits for that. This pod does nothing else.
{{- $pod := include "holdfast.claimPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job cannot be changed, so an upgrade that changes it needs another job.
  name: {{ $name }}-claim-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- end }}

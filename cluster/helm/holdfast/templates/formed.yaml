{{- $name := include "holdfast.name" . }}
{{- $events := "post-install,post-upgrade" -}}
# Pods cannot tell the loss of all volumes from a first installation, so the ConfigMap below records that there is a cluster.
# Helm creates it only after this job has succeeded.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-formed
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The script retries by itself.
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "holdfast.releaseLabels" . | nindent 8 }}
        app.kubernetes.io/component: formed
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: formed
          command: [/bin/sh, /etc/holdfast/scripts/formed.sh]
          {{- include "holdfast.container" . | nindent 10 }}
          resources: {{ .Values.jobResources | default dict | toJson }}
          env:
            - {name: CHART_NAME, value: {{ $name | quote }}}
            - {name: CHART_DOMAIN, value: {{ include "holdfast.domain" . | quote }}}
            - {name: CHART_WAIT_SECONDS, value: {{ .Values.waitSeconds | int | quote }}}
          volumeMounts:
            - {name: scripts, mountPath: /etc/holdfast/scripts, readOnly: true}
            - {name: formed, mountPath: /etc/holdfast/formed, readOnly: true}
      volumes:
        - {name: scripts, configMap: {name: {{ $name }}}}
        - {name: formed, configMap: {name: {{ $name }}-formed, optional: true}}
---
# Like the volumes, it outlasts `helm uninstall`.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-formed
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation
data:
  formed: While this ConfigMap exists, pods without data form no empty cluster.

{{- define "holdfast.name" -}}
{{- $default := ternary .Release.Name (printf "%s-holdfast" .Release.Name) (contains "holdfast" .Release.Name) -}}
{{- .Values.fullnameOverride | default $default -}}
{{- end }}

{{/* The DNS domain of the headless service. */}}
{{- define "holdfast.domain" -}}
{{ include "holdfast.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The names of the TLS secrets: the given ones, or else those of certificates.yaml. Empty for a port without TLS. */}}
{{- define "holdfast.serverSecret" -}}
{{ .Values.tls.client.secretName | default (ternary (printf "%s-server-tls" (include "holdfast.name" .)) "" (not .Values.insecure)) }}
{{- end }}

{{- define "holdfast.peerSecret" -}}
{{ .Values.tls.peer.secretName | default (ternary (printf "%s-peer-tls" (include "holdfast.name" .)) "" (not .Values.insecure)) }}
{{- end }}

{{- define "holdfast.adminSecret" -}}
{{- if include "holdfast.serverSecret" . -}}
{{ .Values.tls.client.adminSecretName | default .Values.tls.client.secretName | default (printf "%s-admin-tls" (include "holdfast.name" .)) }}
{{- end }}
{{- end }}

{{- define "holdfast.clientScheme" -}}
{{ if include "holdfast.serverSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "holdfast.peerScheme" -}}
{{ if include "holdfast.peerSecret" . }}https{{ else }}http{{ end }}
{{- end }}

{{- define "holdfast.releaseLabels" -}}
app.kubernetes.io/name: holdfast
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the members, and not the pods of jobs. */}}
{{- define "holdfast.memberLabels" -}}
{{ include "holdfast.releaseLabels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- define "holdfast.labels" -}}
{{ include "holdfast.releaseLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* Fields that all pods have. */}}
{{- define "holdfast.pod" -}}
automountServiceAccountToken: false
# Members need no variables for services.
enableServiceLinks: false
securityContext: {{ .Values.podSecurityContext | default dict | toJson }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* Fields that all containers have. */}}
{{- define "holdfast.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Variables, mounts and volumes that all scripts need to reach the members. */}}
{{- define "holdfast.scriptEnv" -}}
- {name: CHART_NAME, value: {{ include "holdfast.name" . | quote }}}
- {name: CHART_DOMAIN, value: {{ include "holdfast.domain" . | quote }}}
- {name: CHART_CLIENT_SCHEME, value: {{ include "holdfast.clientScheme" . }}}
- {name: CHART_PEER_SCHEME, value: {{ include "holdfast.peerScheme" . }}}
- {name: CHART_WAIT_SECONDS, value: {{ .Values.waitSeconds | int | quote }}}
{{- if include "holdfast.serverSecret" . }}
- {name: ETCDCTL_CACERT, value: /etc/holdfast/admin/ca.crt}
{{- if .Values.tls.client.requireCertificate }}
- {name: ETCDCTL_CERT, value: /etc/holdfast/admin/tls.crt}
- {name: ETCDCTL_KEY, value: /etc/holdfast/admin/tls.key}
{{- end }}
{{- end }}
{{- with .Values.auth.secretName }}
- {name: ETCDCTL_USER, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: username}}}
- {name: ETCDCTL_PASSWORD, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: password}}}
{{- end }}
{{- end }}

{{- define "holdfast.scriptMounts" -}}
- {name: scripts, mountPath: /etc/holdfast/scripts, readOnly: true}
{{- if include "holdfast.serverSecret" . }}
- {name: admin-tls, mountPath: /etc/holdfast/admin, readOnly: true}
{{- end }}
{{- end }}

{{- define "holdfast.adminVolume" -}}
{{- with include "holdfast.adminSecret" . -}}
- {name: admin-tls, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
{{- end }}
{{- end }}

{{/* Fields that the init container and the main container of a member share. */}}
{{- define "holdfast.memberContainer" -}}
{{ include "holdfast.container" . }}
resources: {{ .Values.resources | default dict | toJson }}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  {{- include "holdfast.scriptEnv" . | nindent 2 }}
  - {name: CHART_RESTORE_FILE, value: "{{ with .Values.restore.file }}/restore/{{ . }}{{ end }}"}
  # For client commands in `kubectl exec`.
  - name: ETCDCTL_ENDPOINTS
    value: {{ include "holdfast.clientScheme" . }}://$(POD_NAME).{{ include "holdfast.domain" . }}:2379
  {{- if include "holdfast.serverSecret" . }}
  - {name: HOLDFAST_CERT_FILE, value: /etc/holdfast/client/tls.crt}
  - {name: HOLDFAST_KEY_FILE, value: /etc/holdfast/client/tls.key}
  {{- if .Values.tls.client.requireCertificate }}
  - {name: HOLDFAST_TRUSTED_CA_FILE, value: /etc/holdfast/client/ca.crt}
  - {name: HOLDFAST_CLIENT_CERT_AUTH, value: "true"}
  {{- end }}
  {{- end }}
  {{- if include "holdfast.peerSecret" . }}
  - {name: HOLDFAST_PEER_CERT_FILE, value: /etc/holdfast/peer/tls.crt}
  - {name: HOLDFAST_PEER_KEY_FILE, value: /etc/holdfast/peer/tls.key}
  - {name: HOLDFAST_PEER_TRUSTED_CA_FILE, value: /etc/holdfast/peer/ca.crt}
  - {name: HOLDFAST_PEER_CLIENT_CERT_AUTH, value: "true"}
  {{- end }}
  {{- with dig "limits" "memory" "" (.Values.resources | default dict) }}
  {{- if not (hasKey $.Values.settings "memory-limit") }}
  - {name: HOLDFAST_MEMORY_LIMIT, value: {{ include "holdfast.memoryLimit" . | quote }}}
  {{- end }}
  {{- end }}
  {{- range $flag, $value := .Values.settings }}
  {{- /* toJson prints a large number without an exponent. */}}
  - name: HOLDFAST_{{ $flag | upper | replace "-" "_" }}
    value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
  {{- end }}
volumeMounts:
  - {name: data, mountPath: /var/lib/holdfast}
  - {name: run, mountPath: /run/holdfast}
  - {name: formed, mountPath: /etc/holdfast/formed, readOnly: true}
  {{- include "holdfast.scriptMounts" . | nindent 2 }}
  {{- if include "holdfast.serverSecret" . }}
  - {name: client-tls, mountPath: /etc/holdfast/client, readOnly: true}
  {{- end }}
  {{- if include "holdfast.peerSecret" . }}
  - {name: peer-tls, mountPath: /etc/holdfast/peer, readOnly: true}
  {{- end }}
  {{- if .Values.restore.file }}
  - {name: restore, mountPath: /restore, readOnly: true}
  {{- end }}
{{- end }}

{{/* The checks that values.schema.json cannot make, or cannot explain. */}}
{{- define "holdfast.validate" -}}
{{- $name := include "holdfast.name" . }}
{{- /* The name of a CronJob has at most 52 characters, and this one ends with -backup. */}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "the name %s must begin with a letter and have at most 45 letters, digits and dashes: set fullnameOverride" $name) }}
{{- end }}
{{- if and .Values.tls.client.adminSecretName (not .Values.tls.client.secretName) }}
{{- fail "tls.client.adminSecretName requires tls.client.secretName" }}
{{- end }}
{{- $installed := dict }}
{{- range dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- range .env }}{{ $_ := set $installed .name .value }}{{ end }}
{{- end }}
{{- $peerScheme := include "holdfast.peerScheme" . }}
{{- if or (and (eq (get $installed "CHART_PEER_SCHEME") "http") (eq $peerScheme "https")) (and (eq (get $installed "CHART_CLIENT_SCHEME") "http") (not .Values.insecure) (not .Values.tls.client.secretName)) }}
{{- fail "this release has a port without TLS. To keep it so, set insecure=true, and add no tls.peer.secretName. For a secure cluster, restore a backup into a new release" }}
{{- end }}
{{- if and (eq (get $installed "CHART_PEER_SCHEME") "https") (eq $peerScheme "http") }}
{{- fail "the peers of this release use TLS, and that cannot be changed: keep tls.peer.secretName, or set insecure=false" }}
{{- end }}
{{- range dig "spec" "template" "spec" "volumes" list (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- $port := trimSuffix "-tls" .name }}
{{- if and (has $port (list "client" "peer")) (not $.Values.insecure) (not (index $.Values.tls $port).secretName) }}
{{- if ne .secret.secretName (include (ternary "holdfast.peerSecret" "holdfast.serverSecret" (eq $port "peer")) $) }}
{{- fail (printf "this release has its own certificates, and new ones would lock out its members and clients: keep tls.%s.secretName=%s" $port .secret.secretName) }}
{{- end }}
{{- end }}
{{- end }}
{{- if ne (empty .Values.restore.file) (empty .Values.restore.existingClaim) }}
{{- fail "restore.file and restore.existingClaim require each other" }}
{{- end }}
{{- range $flag, $_ := .Values.settings }}
{{- if eq $flag "force-new-cluster" }}
{{- fail "settings.force-new-cluster is not supported: every pod would form a cluster of its own. Restore a backup instead" }}
{{- end }}
{{- if regexMatch "^(name|data-dir|config-file|.*-urls|initial-cluster.*|discovery.*|(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls))$" $flag }}
{{- fail (printf "settings.%s is not supported: the chart sets the members' names, directories, URLs and certificates" $flag) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Nine tenths of a quantity such as 2Gi, in bytes. A sandboxed container does not see the cgroup that has its limit. */}}
{{- define "holdfast.memoryLimit" -}}
{{- $text := ternary . (toJson .) (kindIs "string" .) -}}
{{- $unit := regexFind "[A-Za-z]*$" $text -}}
{{- $factors := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $bytes := mulf (trimSuffix $unit $text | float64) (get $factors $unit | default 0) 0.9 | int64 -}}
{{- if lt $bytes 134217728 -}}
{{- fail (printf "resources.limits.memory is %s, and a member needs at least 143Mi; write it with a unit such as Mi or Gi" $text) -}}
{{- end -}}
{{- $bytes -}}
{{- end }}

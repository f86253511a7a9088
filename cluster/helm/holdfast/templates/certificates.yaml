{{- /*
The secrets of the ports for which the values name none. Peers and clients get separate CAs.

An upgrade keeps each secret that exists, and issues a missing one again. `helm template` cannot see them, and makes new keys
each time. The secrets are immutable, so that applying those fails, and does not lock the clients out.
*/}}
{{- $name := include "holdfast.name" . }}
{{- $namespace := .Release.Namespace }}
{{- /* For each CA its certificates, by the middle part of their secrets' names. */}}
{{- $plan := dict }}
{{- if not (or .Values.insecure .Values.tls.peer.secretName) }}
{{- $_ := set $plan "peer" (dict "peer" (dict "name" $name "hosts" (list (printf "*.%s" (include "holdfast.domain" .))))) }}
{{- end }}
{{- if not (or .Values.insecure .Values.tls.client.secretName) }}
{{- /* localhost is for `kubectl port-forward`. */}}
{{- $hosts := list "localhost" }}
{{- range $suffix := list "" (printf ".%s" $namespace) (printf ".%s.svc" $namespace) (printf ".%s.svc.%s" $namespace .Values.clusterDomain) }}
{{- $hosts = append $hosts (print $name $suffix) }}
{{- /* OpenSSL accepts no wildcard before a single label. */}}
{{- range $ordinal := until 7 }}
{{- $hosts = append $hosts (printf "%s-%d.%s-members%s" $name $ordinal $name $suffix) }}
{{- end }}
{{- end }}
{{- $server := dict "name" $name "hosts" $hosts "addresses" (list "127.0.0.1" "::1") }}
{{- $_ := set $plan "client" (dict "server" $server "admin" (dict "name" "root") "client" (dict "name" "client")) }}
{{- end }}

{{- $secrets := dict }}
{{- range $port, $certificates := $plan }}
{{- $caName := printf "%s-%s-ca" $name $port }}
{{- $stored := (lookup "v1" "Secret" $namespace $caName).data }}
{{- $ca := "" }}
{{- if $stored }}
{{- $ca = buildCustomCert (get $stored "tls.crt") (get $stored "tls.key") }}
{{- else }}
{{- $ca = genCA $caName 7300 }}
{{- end }}
{{- $_ := set $secrets $caName ($stored | default (dict "tls.crt" (b64enc $ca.Cert) "tls.key" (b64enc $ca.Key))) }}
{{- range $use, $subject := $certificates }}
{{- $secretName := printf "%s-%s-tls" $name $use }}
{{- $data := (lookup "v1" "Secret" $namespace $secretName).data }}
{{- if not $data }}
{{- $issued := genSignedCert $subject.name ($subject.addresses | default list) ($subject.hosts | default list) 3650 $ca }}
{{- $data = dict "tls.crt" (b64enc $issued.Cert) "tls.key" (b64enc $issued.Key) "ca.crt" (b64enc $ca.Cert) }}
{{- else if ne (get $data "ca.crt") (b64enc $ca.Cert) }}
{{- fail (printf "the secret %s is not from the CA in the secret %s. Put that CA back, or delete %s too: a new CA locks out all holders of the old certificates" $secretName $caName $secretName) }}
{{- end }}
{{- $_ := set $secrets $secretName $data }}
{{- end }}
{{- end }}

{{- range $secretName, $data := $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secretName }}
  namespace: {{ quote $namespace }}
  labels: {{- include "holdfast.labels" $ | nindent 4 }}
  annotations:
    # As the volumes, so that clients keep their certificates when the release is installed again.
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
immutable: true
data: {{ toJson $data }}
{{- end }}

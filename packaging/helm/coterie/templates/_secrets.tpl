{{/* A secret that outlasts an uninstall. Takes a dictionary: root, name, data in base 64, and optionally annotations. */}}
{{- define "coterie.secret" }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  namespace: {{ quote .root.Release.Namespace }}
  labels: {{- include "coterie.labels" .root | nindent 4 }}
  annotations: {{- merge (dict "helm.sh/resource-policy" "keep") (.annotations | default dict) | toYaml | nindent 4 }}
{{- if not (include "coterie.canLookUp" .root) }}
# Rendered without access to the cluster. The next rendering has other random values, which must not replace these.
immutable: true
{{- end }}
data: {{- toYaml .data | nindent 2 }}
{{- end -}}

{{/* A secret with one key, which keeps its first value. Takes a list: the root context, the name, the key and a new value. */}}
{{- define "coterie.generatedSecret" -}}
{{- $root := index . 0 }}{{ $name := index . 1 }}{{ $key := index . 2 -}}
{{- $value := lookup "v1" "Secret" $root.Release.Namespace $name | dig "data" $key (index . 3 | b64enc) -}}
{{- include "coterie.secret" (dict "root" $root "name" $name "data" (dict $key $value)) -}}
{{- end -}}

{{/*
The secrets that a node finds in /secrets, as a YAML list.
hasSample marks those that an upgrade may generate only after its hooks, so the check hook uses a sample in their place.
*/}}
{{- define "coterie.secretFiles" -}}
- name: {{ include "coterie.authSecret" . | quote }}
  items: [ { key: password, path: password } ]
- name: {{ include "coterie.tlsSecret" . | quote }}
  items: [ { key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }, { key: ca.crt, path: ca.crt } ]
{{- if .Values.dynamodb.enabled }}
- name: {{ include "coterie.dynamodbSecret" . | quote }}
  items: [ { key: key-file, path: key-file } ]
  hasSample: {{ not .Values.dynamodb.existingSecret }}
{{- end }}
{{- with .Values.backup.authoritySecret }}
- name: {{ quote . }}
  items: [ { key: ca.crt, path: s3-ca.crt } ]
{{- end }}
{{- if .Values.prometheus.podMonitor }}
- name: {{ include "coterie.metricsSecret" . | quote }}
  items: [ { key: token, path: token } ]
  hasSample: {{ not .Values.prometheus.existingSecret }}
{{- end }}
{{- end -}}

{{/*
"true" if a text in PEM has a root: a certificate whose issuer is its subject. Helm cannot parse certificates, so this looks at their bytes.
The issuer comes before the two times of validity. The subject follows them, up to the public key.
*/}}
{{- define "coterie.hasRoot" -}}
{{- $found := "" -}}
{{- range regexFindAll "-----BEGIN CERTIFICATE-----[^-]+" . -1 -}}
  {{- $bytes := trimPrefix "-----BEGIN CERTIFICATE-----" . | nospace | b64dec | printf "%x" -}}
  {{- $parts := regexSplit "30(1e|20|22)(1[78]0[df](3[0-9]){12,14}5a){2}" $bytes 2 -}}
  {{- $subject := regexReplaceAll "30(81..|82....|..)30..06.*" (last $parts) "" -}}
  {{- if contains $subject (first $parts) }}{{ $found = "true" }}{{ end -}}
{{- end -}}
{{ $found }}
{{- end -}}

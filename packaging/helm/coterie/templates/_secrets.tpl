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

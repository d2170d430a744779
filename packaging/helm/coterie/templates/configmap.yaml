{{- include "coterie.checkAgainstData" . -}}
{{- include "coterie.checkJoin" . -}}
{{- with int .Values.zones.count -}}
  {{- if mod (int $.Values.replicas) . -}}
    {{- fail (printf "replicas must be a multiple of zones.count, %d: a zone with fewer nodes puts more on each of them" .) -}}
  {{- end -}}
{{- end -}}
{{- $nodes := .Values.join | default list -}}
{{- range until (int .Values.replicas) -}}
  {{- $nodes = append $nodes (printf "%s-%d.%s:7000" (include "coterie.name" $) . (include "coterie.nodeDomain" $)) -}}
{{- end -}}
{{- $mayFound := eq (include "coterie.mayFound" .) "true" -}}
{{- $config := set (include "coterie.settings" . | fromJson) (ternary "InitialNodes" "Join" $mayFound) (uniq $nodes) -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- if not $mayFound }}
  # These nodes only join an existing cluster. The value newCluster=true lets them found one.
  {{- end }}
  coterie.json: | {{- toPrettyJson $config | nindent 4 }}

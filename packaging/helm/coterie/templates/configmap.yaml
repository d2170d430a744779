{{- include "coterie.checkAgainstData" . -}}
{{- include "coterie.checkJoin" . -}}
{{- with int .Values.zones.count -}}
  {{- if mod (int $.Values.replicas) . -}}
    {{- fail (printf "replicas must be a multiple of zones.count, %d: a zone with fewer nodes puts more on each of them" .) -}}
  {{- end -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- if not (include "coterie.mayFound" .) }}
  # These nodes only join an existing cluster. The value newCluster=true lets them found one.
  {{- end }}
  coterie.json: | {{- include "coterie.config" . | nindent 4 }}
  # The shrink hook reads this before an upgrade replaces it.
  replicas: {{ int .Values.replicas | quote }}

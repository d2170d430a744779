{{- if .Values.prometheus.rules }}
{{- $groups := (.Files.Get "files/alerts.yml" | fromYaml).groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
    {{- with .Values.prometheus.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups: {{- required "files/alerts.yml must link to packaging/monitoring/coterie-alerts.yml" $groups | toYaml | nindent 4 }}
{{- end }}
{{- if .Values.prometheus.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
    {{- with .Values.prometheus.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "coterie.selector" . | nindent 6 }}
  podMetricsEndpoints:
    {{- range $i, $port := include "coterie.ports" (list . "admin") | fromJsonArray }}
    - port: {{ $port.name }}
      scheme: https
      authorization:
        credentials: { name: {{ include "coterie.metricsSecret" $ }}, key: token }
      tlsConfig:
        serverName: {{ include "coterie.serviceHost" $ }}
        ca:
          secret: { name: {{ include "coterie.tlsSecret" $ }}, key: ca.crt }
      relabelings:
        - { sourceLabels: [ __meta_kubernetes_pod_name ], targetLabel: instance }
        {{- if $i }}
        - { sourceLabels: [ instance ], targetLabel: instance, replacement: "${1}/node{{ add1 $i }}" }
        {{- end }}
    {{- end }}
{{- end }}

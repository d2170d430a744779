# Gives each pod its host name. Nodes must find each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "coterie.name" . }}-nodes
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # With two families, a name must have both addresses: a node advertises its IPv4 address, and its peers must resolve the same.
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector: {{- include "coterie.selector" . | nindent 4 }}
  ports:
    {{- range include "coterie.ports" (list . "peer") | fromJsonArray }}
    - { name: {{ .name }}, port: {{ .port }} }
    {{- end }}
---
# For clients: only the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if .Values.service.headless }}
  clusterIP: None
  {{- end }}
  selector: {{- include "coterie.selector" . | nindent 4 }}
  ports:
    {{- range include "coterie.ports" (list . "cql" "admin" "dynamodb") | fromJsonArray }}
    - { name: {{ .name }}, port: {{ .port }} }
    {{- end }}

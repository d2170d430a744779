{{- if not .Values.serviceAccount.existingName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- else if .Values.serviceAccount.annotations }}
{{- fail "serviceAccount.annotations cannot be set with serviceAccount.existingName: annotate that account instead" }}
{{- end }}
{{- if .Values.zones.asRacks }}
{{- $role := printf "%s.%s.zone" (include "coterie.name" .) .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
rules:
  - { apiGroups: [ "" ], resources: [ nodes ], verbs: [ get ] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "coterie.account" . }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}

{{/* The name of the StatefulSet and of the clients' service, and the prefix of all other names. */}}
{{- define "coterie.name" -}}
{{- $name := ternary .Release.Name (printf "%s-coterie" .Release.Name) (contains "coterie" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "%s cannot name pods: it must begin with a letter, and have at most 52 letters, digits and hyphens" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "coterie.serviceHost" -}}
{{ include "coterie.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* A node's host name is its pod's name in this domain. */}}
{{- define "coterie.nodeDomain" -}}
{{ include "coterie.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "coterie.account" -}}
{{ .Values.serviceAccount.existingName | default (include "coterie.name" .) }}
{{- end -}}

{{- define "coterie.authSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-auth" (include "coterie.name" .)) }}
{{- end -}}

{{- define "coterie.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "coterie.name" .)) }}
{{- end -}}

{{- define "coterie.dynamodbSecret" -}}
{{ .Values.dynamodb.existingSecret | default (printf "%s-dynamodb" (include "coterie.name" .)) }}
{{- end -}}

{{- define "coterie.metricsSecret" -}}
{{ .Values.prometheus.existingSecret | default (printf "%s-metrics" (include "coterie.name" .)) }}
{{- end -}}

{{- define "coterie.labels" -}}
app.kubernetes.io/name: coterie
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* Selects the nodes' pods, and not those of hooks. */}}
{{- define "coterie.selector" -}}
app.kubernetes.io/name: coterie
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: node
{{- end -}}

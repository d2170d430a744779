{{- if not .Values.auth.existingSecret }}
{{- include "coterie.generatedSecret" (list . (include "coterie.authSecret" .) "password" (randAlphaNum 32)) }}
{{- end }}
{{- if and .Values.dynamodb.enabled (not .Values.dynamodb.existingSecret) }}
{{- include "coterie.generatedSecret" (list . (include "coterie.dynamodbSecret" .) "key-file" (randBytes 32 | sha256sum)) }}
{{- end }}
{{- if and .Values.prometheus.podMonitor (not .Values.prometheus.existingSecret) }}
{{- include "coterie.generatedSecret" (list . (include "coterie.metricsSecret" .) "token" (randAlphaNum 32)) }}
{{- end }}

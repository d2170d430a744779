{{- /* An upgrade that removes no pod must be able to repair a cluster in which no node answers.
  Without lookups the hook always runs, and the command decides that by COTERIE_SHRINK_FROM. */ -}}
{{- $isDown := and (include "coterie.canLookUp" .) (not (include "coterie.hasReadyPod" .)) -}}
{{- $shrinks := lt (int .Values.replicas) (include "coterie.lastReplicas" . | int) -}}
{{- if include "coterie.hasHooks" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "coterie.name" . }}-shrink
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback{{ if or $shrinks (not $isDown) }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # Exit code 1 is a refusal, and final. After other failures, such as a contact node that has left, the command runs again.
  backoffLimit: 4
  podFailurePolicy:
    rules:
      - { action: FailJob, onExitCodes: { operator: In, values: [ 1 ] } }
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "coterie.labels" . | nindent 8 }}
    spec: {{- include "coterie.commandPod" (list . "shrink" (printf "--to=%d" (int .Values.replicas))) | nindent 6 }}
{{- end }}

{{- $replication := printf "{'class': 'NetworkTopologyStrategy', '%s': %d}" .Values.datacenter (min 3 .Values.replicas) -}}
{{- $statements := list
  (printf "CREATE KEYSPACE IF NOT EXISTS coterie_helm_test WITH replication = %s" $replication)
  "CREATE TABLE IF NOT EXISTS coterie_helm_test.probe (id int PRIMARY KEY)"
  "CONSISTENCY QUORUM"
  "INSERT INTO coterie_helm_test.probe (id) VALUES (1)"
  "SELECT id FROM coterie_helm_test.probe"
  "DROP KEYSPACE coterie_helm_test" -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "coterie.name" . }}-test
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec: {{- include "coterie.commandPod" (list . "cql" "-e" (join "; " $statements)) | nindent 2 }}

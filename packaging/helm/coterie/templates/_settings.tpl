{{/* The address on which nodes listen. 0.11 cannot fall back to IPv4 on a host without IPv6, so it keeps to IPv4. */}}
{{- define "coterie.anyAddress" -}}
{{ ternary "0.0.0.0" "[::]" (hasPrefix "0.11." (toString .Values.image.tag)) }}
{{- end -}}

{{/* The keys that the chart sets for all nodes. */}}
{{- define "coterie.ownSettings" -}}
ClusterName: {{ .Values.clusterName | default (printf "%s.%s" (include "coterie.name" .) .Release.Namespace) | quote }}
Datacenter: {{ quote .Values.datacenter }}
DataDirectory: /var/lib/coterie/data
{{- if gt (int .Values.nodesPerPod) 1 }}
Nodes: {{ .Values.nodesPerPod }}
{{- end }}
{{- if .Values.zones.asRacks }}
RackFile: /zone/name
{{- end }}
Cql: { Address: "{{ include "coterie.anyAddress" . }}:9042", Tls: Required }
Peer: { Tls: Required }
Tls: { Certificate: /secrets/tls.crt, Key: /secrets/tls.key, Authorities: /secrets/ca.crt }
Authentication: { Enabled: true, FirstRoleName: {{ quote .Values.auth.username }}, FirstRoleFile: /secrets/password }
{{- if .Values.dynamodb.enabled }}
DynamoDb: { Address: "{{ include "coterie.anyAddress" . }}:8000", KeyFile: /secrets/key-file }
{{- end }}
{{- if .Values.console.enabled }}
Console: { Address: "{{ include "coterie.anyAddress" . }}:9080" }
{{- end }}
{{- if .Values.prometheus.podMonitor }}
Metrics: { TokenFile: /secrets/token }
{{- end }}
{{- with .Values.backup }}
{{- if .to }}
Backup:
  To: {{ quote .to }}
  {{- if eq (.scope | default "cluster") "datacenter" }}
  Scope: datacenter
  {{- end }}
  Every: {{ .every }}
  KeepDaily: {{ .keepDaily }}
  {{- with .keep }}
  Keep: {{ . }}
  {{- end }}
{{- end }}
S3:
  UploadBytesPerSecond: {{ .rate }}
  {{- with .endpoint }}
  Endpoint: {{ quote . }}
  {{- end }}
  {{- with .region }}
  Region: {{ quote . }}
  {{- end }}
  {{- if .authoritySecret }}
  AuthorityFile: /secrets/s3-ca.crt
  {{- end }}
{{- end }}
{{- end -}}

{{/* All keys whose change restarts the pods, as JSON. The list of nodes is not among them, so scaling restarts none. */}}
{{- define "coterie.settings" -}}
{{- $instead := dict "initialnodes" "newCluster" "formnewcluster" "newCluster" "join" "join"
  "clustername" "clusterName" "datacenter" "datacenter"
  "nodes" "nodesPerPod" "nodesapartby" "nodesPerPod" "beside" "nodesPerPod" -}}
{{- if .Values.zones.asRacks }}{{ $_ := set $instead "rack" "zones.asRacks" }}{{ end -}}
{{- range $key, $_ := .Values.config -}}
  {{- with get $instead (lower $key) }}{{ fail (printf "config.%s cannot be set: the value %s decides it" $key .) }}{{ end -}}
{{- end -}}
{{- mergeOverwrite (include "coterie.ownSettings" . | fromYaml) .Values.config | toJson -}}
{{- end -}}

{{/* The nodes' configuration file, as JSON. */}}
{{- define "coterie.config" -}}
{{- $nodes := .Values.join | default list -}}
{{- range until (int .Values.replicas) -}}
  {{- $nodes = append $nodes (printf "%s-%d.%s:7000" (include "coterie.name" $) . (include "coterie.nodeDomain" $)) -}}
{{- end -}}
{{- $key := ternary "InitialNodes" "Join" (eq (include "coterie.mayFound" .) "true") -}}
{{- set (include "coterie.settings" . | fromJson) $key (uniq $nodes) | toPrettyJson -}}
{{- end -}}

{{/* A node's environment variables. The variable POD must come before them. */}}
{{- define "coterie.environment" -}}
- { name: COTERIE__Peer__Address, value: "{{ include "coterie.anyAddress" . }}:7000" }
- { name: COTERIE__Admin__Address, value: "{{ include "coterie.anyAddress" . }}:9180" }
- { name: COTERIE__Peer__Advertise, value: "$(POD).{{ include "coterie.nodeDomain" . }}:7000" }
- { name: COTERIE__Cql__Advertise, value: "$(POD).{{ include "coterie.nodeDomain" . }}:9042" }
# A node that has left stays out when its container restarts, and joins again in a new pod.
- { name: COTERIE__RejoinToken, valueFrom: { fieldRef: { fieldPath: metadata.uid } } }
{{- with .Values.backup.existingSecret }}
- { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: {{ quote . }}, key: AWS_ACCESS_KEY_ID } } }
- { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: {{ quote . }}, key: AWS_SECRET_ACCESS_KEY } } }
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end -}}

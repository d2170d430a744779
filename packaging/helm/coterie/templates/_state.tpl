{{/* What Kubernetes holds already. Each condition gives "true" or nothing. See docs/decisions/0041-helm-chart.md. */}}

{{/* False under `helm template`. The second lookup needs wider rights, and runs only if the namespace is yet to be created. */}}
{{- define "coterie.canLookUp" -}}
{{- if or (lookup "v1" "ServiceAccount" .Release.Namespace "default") (lookup "v1" "Namespace" "" "default") }}true{{ end -}}
{{- end -}}

{{- define "coterie.hasReadyPod" -}}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace (include "coterie.name" .) | dig "status" "readyReplicas" 0 }}true{{ end -}}
{{- end -}}

{{- define "coterie.hasClaims" -}}
{{- $found := "" -}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items -}}
  {{- if regexMatch (printf "^data-%s-[0-9]+$" (include "coterie.name" $)) .metadata.name }}{{ $found = "true" }}{{ end -}}
{{- end -}}
{{- $found -}}
{{- end -}}

{{/*
Whether a first install ended before any node had a volume: no claim is bound, and the first pod's is the one that this install created.
No cluster forms without that pod. A later claim may have replaced one with data, so it must be at most half a minute younger than the
ConfigMap.
*/}}
{{- define "coterie.wasNeverBound" -}}
{{- $name := include "coterie.name" . -}}
{{- if (include "coterie.lastConfig" . | fromJson).InitialNodes -}}
  {{- $installed := (lookup "v1" "ConfigMap" .Release.Namespace $name).metadata.creationTimestamp -}}
  {{- $latest := toDate "2006-01-02T15:04:05Z07:00" $installed | dateModify "30s" | unixEpoch | int64 -}}
  {{- $isFirstOriginal := false -}}
  {{- $isAnyBound := false -}}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items -}}
    {{- if and (regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name) .spec.volumeName }}{{ $isAnyBound = true }}{{ end -}}
    {{- if eq .metadata.name (printf "data-%s-0" $name) -}}
      {{- $created := toDate "2006-01-02T15:04:05Z07:00" .metadata.creationTimestamp | unixEpoch | int64 -}}
      {{- $isFirstOriginal = le $created $latest -}}
    {{- end -}}
  {{- end -}}
  {{- if and $isFirstOriginal (not $isAnyBound) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* The configuration of the last install or upgrade, as JSON. It outlasts an uninstall. */}}
{{- define "coterie.lastConfig" -}}
{{- lookup "v1" "ConfigMap" .Release.Namespace (include "coterie.name" .) | dig "data" "coterie.json" "{}" -}}
{{- end -}}

{{/* How many nodes of this release that configuration lists. */}}
{{- define "coterie.lastReplicas" -}}
{{- $last := include "coterie.lastConfig" . | fromJson -}}
{{- $count := 0 -}}
{{- range $last.InitialNodes | default $last.Join | default list -}}
  {{- if hasSuffix (printf ".%s:7000" (include "coterie.nodeDomain" $)) . }}{{ $count = add1 $count }}{{ end -}}
{{- end -}}
{{- $count -}}
{{- end -}}

{{/*
The most nodes whose data a volume holds. Ready pods show it by their peer ports, so a value with which no pod has started does not count.
Without a ready pod, it is the last configuration's value.
*/}}
{{- define "coterie.nodesOnVolume" -}}
{{- $most := 0 -}}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items -}}
  {{- $isNode := regexMatch (printf "^%s-[0-9]+$" (include "coterie.name" $)) .metadata.name -}}
  {{- $isReady := false -}}
  {{- range dig "status" "conditions" list . -}}
    {{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end -}}
  {{- end -}}
  {{- if and $isNode $isReady -}}
    {{- $most = max $most (regexFindAll "\"name\":\"peer(-[0-9]+)?\"" (toJson .spec.containers) -1 | len) -}}
  {{- end -}}
{{- end -}}
{{- $most | default (include "coterie.lastConfig" . | fromJson).Nodes | default 1 -}}
{{- end -}}

{{- define "coterie.mayFound" -}}
{{- $name := include "coterie.name" . -}}
{{- $last := include "coterie.lastConfig" . | fromJson -}}
{{- if .Values.join -}}
  {{- if eq (toString .Values.newCluster) "true" }}{{ fail "newCluster=true cannot be combined with join" }}{{ end -}}
{{- else if kindIs "bool" .Values.newCluster -}}
  {{- if and .Values.newCluster (not (include "coterie.hasReadyPod" .)) }}true{{ end -}}
{{- else if .Release.IsUpgrade -}}
  {{- /* An upgrade that repairs a failed first install keeps the permission, if it still lists every founder. */ -}}
  {{- if and $last.InitialNodes (le (len $last.InitialNodes) (int .Values.replicas)) (not (include "coterie.hasReadyPod" .)) -}}
    true
  {{- end -}}
{{- else if include "coterie.wasNeverBound" . -}}
  true
{{- else if and (include "coterie.canLookUp" .) (not (include "coterie.hasClaims" .)) -}}
  {{- if or $last (lookup "v1" "Secret" .Release.Namespace (printf "%s-authority" $name)) -}}
    {{- fail (cat $name "was installed here before, but its volume claims are gone. Set newCluster=true to start without data,"
      "or newCluster=false if the new claims will get the old volumes") -}}
  {{- end -}}
  true
{{- end -}}
{{- end -}}

{{/* Tools that use `helm template` may run upgrade hooks before the first install too, so there are none while it may found a cluster. */}}
{{- define "coterie.hasHooks" -}}
{{- if or (include "coterie.canLookUp" .) (not (include "coterie.mayFound" .)) }}true{{ end -}}
{{- end -}}

{{/* Refuses to generate what a new data centre must share with the cluster that it joins. */}}
{{- define "coterie.checkJoin" -}}
{{- if and .Values.join (not (include "coterie.lastConfig" . | fromJson)) -}}
  {{- $shared := dict "clusterName" .Values.clusterName "auth.existingSecret" .Values.auth.existingSecret
    "tls.authoritySecret or tls.existingSecret" (or .Values.tls.authoritySecret .Values.tls.existingSecret)
    "dynamodb.existingSecret" (or .Values.dynamodb.existingSecret (not .Values.dynamodb.enabled)) -}}
  {{- range $name, $value := $shared -}}
    {{- if not $value }}{{ fail (printf "join needs %s, from the cluster that this release joins" $name) }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuses values that do not fit the data on the volumes. */}}
{{- define "coterie.checkAgainstData" -}}
{{- $last := include "coterie.lastConfig" . | fromJson -}}
{{- if and $last (include "coterie.hasClaims" .) (not (include "coterie.wasNeverBound" .)) -}}
  {{- $count := include "coterie.lastReplicas" . | int -}}
  {{- if and .Release.IsInstall (lt (int .Values.replicas) $count) -}}
    {{- fail (cat (printf "The retained volumes hold a cluster of %d nodes: install with replicas=%d, then scale down." $count $count)
      "If no cluster ever formed, delete the release's claims, secrets and ConfigMap instead") -}}
  {{- end -}}
  {{- $nodes := include "coterie.nodesOnVolume" . | int -}}
  {{- if lt (int (.Values.nodesPerPod | default 1)) $nodes -}}
    {{- fail (printf "nodesPerPod cannot be lowered: a volume holds the data of %d nodes" $nodes) -}}
  {{- end -}}
  {{- range $key, $value := pick (include "coterie.settings" . | fromJson) "ClusterName" "Datacenter" -}}
    {{- if ne $value (get $last $key) -}}
      {{- fail (printf "%s cannot change: the volumes hold data of %s" (untitle $key) (get $last $key)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

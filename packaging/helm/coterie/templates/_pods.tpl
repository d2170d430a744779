{{/* The settings of every pod. */}}
{{- define "coterie.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
{{- $security := .Values.podSecurityContext | default dict }}
{{- if .Values.openShift }}{{ $security = omit $security "runAsUser" "runAsGroup" "fsGroup" }}{{ end }}
securityContext: {{- toYaml $security | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The settings of every container. */}}
{{- define "coterie.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ ALL ] }
{{- end -}}

{{/* The resources of hooks and of the test. With --reuse-values from an earlier chart, the value hooks is missing. */}}
{{- define "coterie.hookResources" -}}
{{- $usual := fromYaml "resources: { requests: { cpu: 250m, memory: 128Mi }, limits: { memory: 256Mi } }" -}}
{{ (.Values.hooks | default $usual).resources | default dict | toYaml }}
{{- end -}}

{{/* A pod that runs one command against the cluster, as the first role. Takes a list: the root context, then the arguments. */}}
{{- define "coterie.commandPod" -}}
{{- $root := first . -}}
{{ include "coterie.pod" $root }}
restartPolicy: Never
containers:
  - name: coterie
    {{- include "coterie.container" $root | nindent 4 }}
    args:
      {{- toYaml (rest .) | nindent 6 }}
      - --contact={{ include "coterie.serviceHost" $root }}
      - {{ printf "--user=%s" $root.Values.auth.username | quote }}
      - --password-file=/secrets/password
      - --authority=/secrets/ca.crt
    {{- if eq (index . 1) "shrink" }}
    env:
      - name: COTERIE_SHRINK_FROM
        valueFrom: { configMapKeyRef: { name: {{ include "coterie.name" $root }}, key: replicas, optional: true } }
    {{- end }}
    resources: {{- include "coterie.hookResources" $root | nindent 6 }}
    volumeMounts:
      - { name: secrets, mountPath: /secrets, readOnly: true }
volumes:
  - name: secrets
    projected:
      sources:
        - secret:
            name: {{ include "coterie.authSecret" $root }}
            items: [ { key: password, path: password } ]
        - secret:
            name: {{ include "coterie.tlsSecret" $root }}
            items: [ { key: ca.crt, path: ca.crt } ]
{{- end -}}

{{/* A JSON list of ports: for each of a pod's nodes, one of each kind. Takes a list: the root context, then the kinds. */}}
{{- define "coterie.ports" -}}
{{- $first := dict "cql" 9042 "peer" 7000 "admin" 9180 "dynamodb" 8000 -}}
{{- $root := first . -}}
{{- $kinds := ternary (rest .) (without (rest .) "dynamodb") $root.Values.dynamodb.enabled -}}
{{- $ports := list -}}
{{- range $i := until (int ($root.Values.nodesPerPod | default 1)) -}}
  {{- range $kinds -}}
    {{- $suffix := ternary "" (printf "-%d" (add1 $i)) (eq $i 0) -}}
    {{- $ports = append $ports (dict "name" (print . $suffix) "port" (add (get $first .) $i)) -}}
  {{- end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

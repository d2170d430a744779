{{- /* Runs `coterie check-config` with the image, environment and files that the nodes are about to get. */ -}}
{{- /* A generated certificate that is missing is created only after the hooks, so the check would block the upgrade that mends it. */ -}}
{{- $hasCertificate := or .Values.tls.existingSecret (not (include "coterie.canLookUp" .))
  (lookup "v1" "Secret" .Release.Namespace (include "coterie.tlsSecret" .)) -}}
{{- if and (include "coterie.hasHooks" .) $hasCertificate -}}
{{- $firstPod := printf "%s-0" (include "coterie.name" .) -}}
{{- $resources := include "coterie.hookResources" . | fromYaml -}}
{{- if gt (int .Values.nodesPerPod) 1 -}}
  {{- /* The check divides its own memory limit among the nodes, so it needs that of their pod. */ -}}
  {{- $_ := set $resources "limits" (omit ($resources.limits | default dict) "memory") -}}
  {{- with ((.Values.resources).limits).memory }}{{ $_ := set $resources.limits "memory" . }}{{ end -}}
{{- end -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "coterie.name" . }}-check
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback,pre-upgrade
    # Before the shrink hook, so that no node leaves for an upgrade that is refused.
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- include "coterie.labels" . | nindent 8 }}
      annotations:
        # The ConfigMap still has the old configuration, so the pod reads the new one from here.
        coterie/config: {{ include "coterie.config" . | quote }}
        coterie/sample: {{ sha256sum "sample" | quote }}
    spec:
      {{- include "coterie.pod" . | nindent 6 }}
      {{- /* CSI drivers log in with it. The chart's own account is created only after the hooks, which Argo CD also runs at first. */}}
      {{- $account := include "coterie.account" . }}
      {{- $needsAccount := and (not (include "coterie.canLookUp" .)) (toJson .Values.extraVolumes | contains "\"csi\":") }}
      {{- if or .Values.serviceAccount.existingName $needsAccount (lookup "v1" "ServiceAccount" .Release.Namespace $account) }}
      serviceAccountName: {{ $account }}
      {{- end }}
      restartPolicy: Never
      # The first pod's name must resolve, also while that pod does not exist. Nothing connects to this address, which is reserved for
      # documentation. With 127.0.0.1, a certificate for that address would pass without the pods' names.
      hostAliases:
        - { ip: 192.0.2.1, hostnames: [ {{ $firstPod }}.{{ include "coterie.nodeDomain" . }} ] }
      containers:
        - name: coterie
          {{- include "coterie.container" . | nindent 10 }}
          args: [ check-config, /etc/coterie/coterie.json ]
          env:
            - { name: POD, value: {{ $firstPod }} }
            {{- include "coterie.environment" . | nindent 12 }}
          resources: {{- toYaml $resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/coterie }
            - { name: data, mountPath: /var/lib/coterie/data }
            - { name: config, mountPath: /etc/coterie, readOnly: true }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.zones.asRacks }}
            - { name: config, mountPath: /zone, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - name: config
          downwardAPI:
            items:
              - { path: coterie.json, fieldRef: { fieldPath: "metadata.annotations['coterie/config']" } }
              # Stands for the zone's name.
              - { path: name, fieldRef: { fieldPath: metadata.namespace } }
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- range include "coterie.secretFiles" . | fromYamlArray }}
              {{- if .hasSample }}
              - downwardAPI:
                  items: [ { path: {{ (first .items).path }}, fieldRef: { fieldPath: "metadata.annotations['coterie/sample']" } } ]
              {{- else }}
              {{- /* Optional, so that the check reports a missing file and does not wait for it. */}}
              - secret: { name: {{ quote .name }}, items: {{ toJson .items }}, optional: true }
              {{- end }}
              {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}

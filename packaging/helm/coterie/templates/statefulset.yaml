apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "coterie.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "coterie.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "coterie.name" . }}-nodes
  replicas: {{ .Values.replicas }}
  # A node needs the others to become ready, so all must start together.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "coterie.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "coterie.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: coterie
        coterie/settings: {{ include "coterie.settings" . | sha256sum | quote }}
        {{- with .Values.serviceAccount.annotations }}
        # A pod gets its account's role only when it is created.
        coterie/account: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "coterie.pod" . | nindent 6 }}
      serviceAccountName: {{ include "coterie.account" . }}
      # The pause of preStop is part of this time, and must leave a node enough to drain.
      terminationGracePeriodSeconds: {{ max 30 .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- else }}
      # The scheduler ignores both preferences below on hosts without a zone. This one applies there too.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "coterie.selector" . | nindent 20 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $rule := dict "kubernetes.io/hostname" .Values.spread.hosts .Values.zones.label .Values.spread.zones }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{- include "coterie.selector" $ | nindent 14 }}
        {{- end }}
      {{- if .Values.zones.asRacks }}
      initContainers:
        - name: zone
          {{- include "coterie.container" . | nindent 10 }}
          args:
            - zone
            - https://kubernetes.default.svc/api/v1/nodes/$(HOST)
            - --label={{ .Values.zones.label }}
            - --authority=/account/ca.crt
            - --token-file=/account/token
            - --output=/zone/name
          env:
            - { name: HOST, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: account, mountPath: /account, readOnly: true }
            - { name: zone, mountPath: /zone }
      {{- end }}
      containers:
        - name: coterie
          {{- include "coterie.container" . | nindent 10 }}
          args: [ start, --config, /etc/coterie/coterie.json ]
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- include "coterie.environment" . | nindent 12 }}
          ports:
            {{- range include "coterie.ports" (list . "cql" "peer" "admin" "dynamodb") | fromJsonArray }}
            - { name: {{ .name }}, containerPort: {{ .port }} }
            {{- end }}
            {{- if .Values.console.enabled }}
            - { name: console, containerPort: 9080 }
            {{- end }}
          {{- /* These ask only the first node, which may have left. With several, the pod's own process restarts each that exits. */}}
          {{- if le (int .Values.nodesPerPod) 1 }}
          # /healthz answers once the store is open, also while the node joins or refills.
          startupProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1800
          livenessProbe:
            httpGet: { path: /healthz, port: admin, scheme: HTTPS }
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 9
          {{- end }}
          readinessProbe:
            {{- $all := ternary "&machine=true" "" (gt (int .Values.nodesPerPod) 1) }}
            httpGet: { path: "/readyz?majority=false&address=local{{ $all }}", port: admin, scheme: HTTPS }
            periodSeconds: 3
            timeoutSeconds: 5
          lifecycle:
            # The node serves on while the service drops this pod, and while drivers connect to the pod that restarted before it.
            # minReadySeconds cannot ensure the latter: evictions ignore it, and before Kubernetes 1.34 so do rollouts of parallel pods.
            preStop: { sleep: { seconds: 15 } }
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/coterie }
            - { name: config, mountPath: /etc/coterie, readOnly: true }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.zones.asRacks }}
            - { name: zone, mountPath: /zone, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - { name: config, configMap: { name: {{ include "coterie.name" . }} } }
        - { name: tmp, emptyDir: {} }
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- range include "coterie.secretFiles" . | fromYamlArray }}
              - secret: { name: {{ quote .name }}, items: {{ toJson .items }} }
              {{- end }}
        {{- if .Values.zones.asRacks }}
        - { name: zone, emptyDir: {} }
        - name: account
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ ReadWriteOnce ]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size }} }

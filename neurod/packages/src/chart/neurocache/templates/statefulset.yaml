{{- $nodes := printf "%s-nodes.%s.svc" .Release.Name .Release.Namespace }}
{{- $replicas := include "neurocache.founders" . }}
{{- if or .Values.autoscaling.enabled (not .Values.replicas) }}
{{- $replicas = dig "spec" "replicas" $replicas (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ $replicas }}
  # Start the pods in parallel, because no pod becomes ready until the cluster has formed. Updates still
  # replace one pod at a time.
  podManagementPolicy: Parallel
  # Give a restarted pod time to catch up before the next pod is stopped.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "neurocache.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "neurocache.selector" . | nindent 8 }}
      annotations: {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{- toYaml .Values.image.pullSecrets | nindent 8 }}
      nodeSelector: {{- toYaml .Values.nodeSelector | nindent 8 }}
      tolerations: {{- toYaml .Values.tolerations | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "neurocache.selector" . | nindent 14 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "neurocache.selector" . | nindent 20 }}
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
        sysctls:
          - { name: net.ipv4.ip_unprivileged_port_start, value: "80" }
      containers:
        - name: neurod
          image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
          env:
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: NEURO_ADVERTISE, value: "$(POD).{{ $nodes }}" }
            - { name: NEURO_JOIN, value: {{ $nodes }} }
            # Read this value from the ConfigMap, so that changing the number of replicas does not restart the
            # pods.
            - { name: NEURO_EXPECT, valueFrom: { configMapKeyRef: { name: {{ .Release.Name }}, key: founders } } }
            - { name: NEURO_RAFT_SECRET_FILE, value: /run/secrets/neurocache/secret }
            {{- if or .Values.sites .Values.config }}
            - { name: NEURO_ORIGINS, value: /etc/neurocache/config/origins.yaml }
            {{- end }}
            {{- if .Values.disks }}
            - { name: NEURO_SLAB, value: "{{ range $i, $disk := .Values.disks }}{{ if $i }},{{ end }}/mnt/disk-{{ $i }}:{{ $disk.slabSize }}{{ end }}" }
            {{- else }}
            - { name: NEURO_SLAB_SIZE, value: {{ .Values.slabSize }} }
            {{- end }}
            {{- if and .Values.zoneLabel (not (hasKey .Values.env "NEURO_ZONE")) }}
            - { name: NEURO_ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['{{ .Values.zoneLabel }}']" } } }
            {{- end }}
            {{- range $name, $value := .Values.env }}
            - { name: {{ $name }}, value: {{ quote $value }} }
            {{- end }}
          ports:
            - { name: http, containerPort: 80, protocol: TCP }
            - { name: https, containerPort: 443, protocol: TCP }
            - { name: http3, containerPort: 443, protocol: UDP }
            - { name: raft, containerPort: 7000, protocol: TCP }
            - { name: admin, containerPort: 8080, protocol: TCP }
          startupProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            httpGet: { path: /health, port: admin }
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /health/live, port: admin }
            timeoutSeconds: 10
            failureThreshold: 6
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/neurocache }
            {{- range $i, $_ := .Values.disks }}
            - { name: disk-{{ $i }}, mountPath: /mnt/disk-{{ $i }} }
            {{- end }}
            - { name: config, mountPath: /etc/neurocache/config }
            # Keep the secret out of /etc/neurocache, because the shared configuration may refer to files there.
            - { name: secret, mountPath: /run/secrets/neurocache }
            # Native libraries are unpacked here.
            - { name: tmp, mountPath: /tmp }
            {{- with .Values.volumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - { name: config, configMap: { name: {{ .Release.Name }} } }
        - { name: secret, secret: { secretName: {{ .Values.existingSecret | default .Release.Name }}, defaultMode: 0440 } }
        - { name: tmp, emptyDir: {} }
        {{- with .Values.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size }} }
    {{- range $i, $disk := .Values.disks }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: disk-{{ $i }} }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $disk.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ $disk.size }} }
    {{- end }}

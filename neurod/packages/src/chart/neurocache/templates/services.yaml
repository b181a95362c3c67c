# For visitors.
apiVersion: v1
kind: Service
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
  annotations: {{- toYaml .Values.service.annotations | nindent 4 }}
spec:
  type: {{ .Values.service.type }}
  {{- if ne .Values.service.type "ClusterIP" }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy }}
  {{- end }}
  selector: {{- include "neurocache.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 80, targetPort: http, protocol: TCP }
    - { name: https, port: 443, targetPort: https, protocol: TCP }
    {{- if .Values.service.http3 }}
    - { name: http3, port: 443, targetPort: http3, protocol: UDP }
    {{- end }}
---
# For the pods, which must find each other before they are ready, and for operators.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  namespace: {{ .Release.Namespace }}
  labels: {{- include "neurocache.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "neurocache.selector" . | nindent 4 }}
  ports:
    - { name: raft, port: 7000, protocol: TCP }
    - { name: admin, port: 8080, protocol: TCP }

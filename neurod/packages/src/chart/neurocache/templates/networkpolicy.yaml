{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "neurocache.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Visitors.
    - ports:
        - { port: 80, protocol: TCP }
        - { port: 443, protocol: TCP }
        - { port: 443, protocol: UDP }
    # The other pods of this cluster.
    - from:
        - podSelector:
            matchLabels: {{- include "neurocache.selector" . | nindent 14 }}
      ports:
        - { port: 7000, protocol: TCP }
        - { port: 8080, protocol: TCP }
        - { port: 8080, protocol: UDP }
    {{- if or .Values.networkPolicy.adminFrom .Values.serviceMonitor.enabled }}
    # Prometheus, and applications that purge.
    - from: {{- toYaml (.Values.networkPolicy.adminFrom | default (list (dict "namespaceSelector" (dict)))) | nindent 8 }}
      ports:
        - { port: 8080, protocol: TCP }
    {{- end }}
{{- end }}

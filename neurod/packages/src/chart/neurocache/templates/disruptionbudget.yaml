apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "neurocache.selector" . | nindent 6 }}

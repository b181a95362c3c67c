{{- $file := deepCopy .Values.config }}
{{- with .Values.sites }}{{ $_ := set $file "sites" . }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
data:
  founders: {{ include "neurocache.founders" . | quote }}
  origins.yaml: |
    {{- toYaml $file | nindent 4 }}

{{- if not .Values.existingSecret }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace .Release.Name }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "neurocache.metadata" . | nindent 2 }}
  annotations:
    # The volumes outlive the release, and the keys of certificates in them are encrypted with this secret.
    helm.sh/resource-policy: keep
data:
  secret: {{ dig "data" "secret" (randAlphaNum 64 | b64enc) $existing }}
{{- end }}

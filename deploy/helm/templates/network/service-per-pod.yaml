{{- if and .Values.service.perPod.enabled (include "godwit.listenersOn" (list . "TCP") | fromYaml) }}
{{- range until (int .Values.replicaCount) }}
{{- $pod := include "godwit.podName" (list $ .) }}
---
apiVersion: v1
kind: Service
{{ include "godwit.metadata" (dict "root" $ "name" $pod "annotations" $.Values.service.perPod.annotations) }}
spec:
  selector:
    statefulset.kubernetes.io/pod-name: {{ quote $pod }}
  {{- include "godwit.clientServiceFields" (dict "root" $) | nindent 2 }}
{{- end }}
{{- end }}

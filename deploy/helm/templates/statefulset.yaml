{{- $annotations := merge (dict "checksum/pod" (include "godwit.nodePodChecksum" .)) (.Values.statefulSetAnnotations | default dict) }}
{{- /* A cluster keeps its copies when it shrinks, so later upgrades have to know. */}}
{{- if include "godwit.isKnownAsSpread" . }}
  {{- $_ := set $annotations "godwit/copies" (include "godwit.copies" .) }}
{{- end }}
{{- if include "godwit.restores" . }}
  {{- $_ := set $annotations "godwit/restored" .Values.restore.snapshot }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "godwit.metadata" (dict "root" . "annotations" $annotations) }}
spec:
  replicas: {{ .Values.replicaCount }}
  {{- with .Values.ordinals.start }}
  ordinals: {start: {{ int . }}}
  {{- end }}
  serviceName: {{ include "godwit.name" (list . "nodes") | quote }}
  # A node is ready only with a majority, so the pods must not start one by one.
  podManagementPolicy: Parallel
  {{- with .Values.updateStrategy }}
  {{- /* Kubernetes fills in rollingUpdate by itself, and refuses it beside OnDelete. */}}
  updateStrategy: {{- eq (.type | default "") "OnDelete" | ternary (dict "type" .type "rollingUpdate" nil) . | toYaml | nindent 4 }}
  {{- end }}
  persistentVolumeClaimRetentionPolicy: {{- toYaml .Values.persistence.retention | nindent 4 }}
  selector:
    matchLabels: {{- include "godwit.selector" . | nindent 6 }}
  template: {{- include "godwit.nodePod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: {{ toJson .Values.persistence.accessModes }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.persistence.size }}}

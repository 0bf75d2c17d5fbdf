{{/* `--reuse-values` of an earlier chart has no cluster.copies. */}}
{{- define "godwit.copies" -}}
  {{- .Values.cluster.copies | default 3 -}}
{{- end -}}

{{- define "godwit.wantsFiveCopies" -}}
  {{- if eq (include "godwit.copies" .) "5" }}true{{ end -}}
{{- end -}}

{{- define "godwit.hadFiveCopies" -}}
  {{- if eq (int (include "godwit.installed" . | fromYaml).copies) 5 }}true{{ end -}}
{{- end -}}

{{/* Returns nothing unless the values or the installed StatefulSet show three or five copies of each shard. */}}
{{- define "godwit.isKnownAsSpread" -}}
  {{- $installed := include "godwit.installed" . | fromYaml -}}
  {{- if or .Values.cluster.threeCopies (include "godwit.wantsFiveCopies" .) $installed.copies
      (gt (max .Values.replicaCount (int $installed.replicas)) 5) }}true{{ end -}}
{{- end -}}

{{/* Returns the Secret with the Jobs' token, if there is one. An API with TLS takes none in the clear. */}}
{{- define "godwit.jobTokenSecret" -}}
  {{- if not (dig "http" "certificate_file" "" (.Values.config | default dict)) -}}
    {{- if .Values.admin.jobTokenSecret -}}
      {{- .Values.admin.jobTokenSecret -}}
    {{- else if not (or .Values.admin.existingSecret .Values.auth.existingSecret) -}}
      {{- include "godwit.name" (list . "credentials") -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* These are the variables of files/ask_nodes.sh and its users. The first three pods are never scaled away. */}}
{{- define "godwit.askNodesEnvironment" -}}
- name: NODE_URLS
  value: "http://{{ slice (include "godwit.nodeHosts" . | fromYamlArray) 0 3 | join ":9883 http://" }}:9883"
- {name: COPIES, value: {{ include "godwit.copies" . | quote }}}
- {name: TOKEN_FILE, value: /token/token}
{{- end -}}

{{/* These fields end the container and the pod of a Job. A missing token must not keep the pod from saying so. */}}
{{- define "godwit.jobTokenFields" -}}
{{- with include "godwit.jobTokenSecret" . }}
    volumeMounts:
      - {name: token, mountPath: /token, readOnly: true}
volumes:
  - name: token
    secret:
      secretName: {{ quote . }}
      optional: true
      defaultMode: 0440
      items: [{key: token, path: token}]
{{- end }}
{{- end -}}

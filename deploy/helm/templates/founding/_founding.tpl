{{/* Returns cluster.founding, or nothing if the chart leaves the option cluster.may_found alone. */}}
{{- define "godwit.founding" -}}
  {{- $isSet := hasKey ((.Values.config).cluster | default dict) "may_found" -}}
  {{- range .Values.extraEnv -}}
    {{- $isSet = or $isSet (eq .name "GODWIT_CLUSTER__MAY_FOUND") -}}
  {{- end -}}
  {{- if and (include "godwit.isCluster" .) (not (or $isSet .isEdge (include "godwit.isBeforeLevelFour" .))) -}}
    {{- .Values.cluster.founding | default "once" -}}
  {{- end -}}
{{- end -}}

{{/*
The key of the ConfigMap from which the pods take the option. Each image has its own, because a
version that does not know the option would not start with it, and a tag need not tell the version.
*/}}
{{- define "godwit.foundingKey" -}}
  {{- regexReplaceAll "[^-A-Za-z0-9.]" (include "godwit.commonContainerFields" . | fromYaml).image "_" | trunc -253 -}}
{{- end -}}

{{/* An account that the user names may have the Secrets for the registry. `default` gets no lasting right. */}}
{{- define "godwit.foundingAccount" -}}
  {{- $account := .Values.serviceAccount -}}
  {{- $account.create | ternary "" $account.name | default (include "godwit.name" (list . "founded")) -}}
{{- end -}}

{{- define "godwit.foundingJob" -}}
template:
  metadata:
    labels: {{- include "godwit.labels" (dict "root" . "component" "founding") | nindent 6 }}
    annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 6 }}
  spec:
    {{- include "godwit.commonPodFields" . | nindent 4 }}
    serviceAccountName: {{ include "godwit.foundingAccount" . | quote }}
    automountServiceAccountToken: true
    restartPolicy: Never
    terminationGracePeriodSeconds: 1
    containers:
      - name: founding
        {{- include "godwit.commonContainerFields" . | nindent 8 }}
        command:
          - sh
          - -c
          - | {{- print (.Files.Get "files/ask_kubernetes.sh") (.Files.Get "files/forbid_founding.sh") | trim | nindent 12 }}
        env:
          - {name: ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
          - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
          - {name: SET, value: {{ include "godwit.fullname" . | quote }}}
          - {name: KEY, value: {{ include "godwit.foundingKey" . | quote }}}
        resources: {{- toYaml .Values.hooks.resources | nindent 10 }}
{{- end -}}

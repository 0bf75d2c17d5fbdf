{{/* What the pods of the nodes, of the Jobs and of the test have in common. */}}
{{- define "godwit.commonPodFields" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{/* What their containers have in common. */}}
{{- define "godwit.commonContainerFields" -}}
{{- $image := .Values.image -}}
{{- $repository := list $image.registry $image.repository | compact | join "/" -}}
{{- $tagged := printf "%s:%s" $repository ($image.tag | default .Chart.AppVersion) -}}
image: {{ list $tagged $image.digest | compact | join "@" | quote }}
imagePullPolicy: {{ quote $image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end -}}

{{/* Returns nothing unless the image's tag names a version without five copies and cluster.may_found. */}}
{{- define "godwit.isBeforeLevelFour" -}}
  {{- if regexMatch `^v?0\.[1-3]\b` .Values.image.tag }}true{{ end -}}
{{- end -}}

{{/* Keeps the nodes of one kind apart. */}}
{{- define "godwit.placement" -}}
  {{- $nodes := dict "labelSelector" (dict "matchLabels" (include "godwit.ownSelector" . | fromYaml)) -}}
  {{- $term := merge (dict "topologyKey" "kubernetes.io/hostname") $nodes -}}
  {{- $presets := dict
      "hard" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term))
      "soft" (dict "preferredDuringSchedulingIgnoredDuringExecution"
          (list (dict "weight" 100 "podAffinityTerm" $term)))
      "none" dict -}}
  {{- $affinity := deepCopy (.Values.affinity | default dict) -}}
  {{- if not $affinity.podAntiAffinity -}}
    {{- $_ := set $affinity "podAntiAffinity" (get $presets .Values.podAntiAffinity) -}}
  {{- end -}}
  {{- $spread := list -}}
  {{- range .Values.topologySpreadConstraints -}}
    {{- $spread = append $spread (hasKey . "labelSelector" | ternary . (merge (deepCopy .) $nodes)) -}}
  {{- end -}}
  {{- dict "affinity" $affinity "topologySpreadConstraints" $spread | toYaml -}}
{{- end -}}

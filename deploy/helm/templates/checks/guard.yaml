{{- /*
Holds back a change that would stop a pod while another one is down, and removes nodes before their
pods are scaled away. It is a Job, because `helm rollback` renders nothing and Argo CD looks nothing
up. It may only read the StatefulSet and its pods, and delete the claims beyond replicaCount.
*/}}

{{- /* Takes (list $ EVENTS WEIGHT). */}}
{{- define "godwit.guardMetadata" -}}
  {{- include "godwit.metadata" (dict
      "root" (first .)
      "name" (include "godwit.name" (list (first .) "guard"))
      "component" "guard"
      "annotations" (dict
          "helm.sh/hook" (index . 1)
          "helm.sh/hook-weight" (last . | toString)
          "helm.sh/hook-output-log-policy" "hook-failed"
          "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) -}}
{{- end -}}

{{- $guard := .Values.rolloutGuard | default dict }}
{{- if and (dig "enabled" true $guard) (include "godwit.isCluster" .) }}
{{- $name := include "godwit.name" (list . "guard") }}
{{- /* An account of the user's may have the Secrets for the registry. The chart's own may not exist yet. */}}
{{- $account := .Values.serviceAccount.create | ternary $name (include "godwit.serviceAccountName" .) }}
{{- $strategy := .Values.updateStrategy | default dict }}
{{- $partition := eq ($strategy.type | default "") "OnDelete" | ternary .Values.replicaCount ($strategy.rollingUpdate).partition }}
{{- /* An upgrade needs no Job if Helm sees that all pods are ready, that all stay, and no five copies. */}}
{{- $installed := include "godwit.installed" . | fromYaml }}
{{- $isHarmless := and (eq (toString $installed.isSettled) "true") (le (int $installed.replicas) (int .Values.replicaCount))
    (not (include "godwit.hadFiveCopies" .)) }}
{{- /* A rule without names would hold for all claims. */}}
{{- $deletesClaims := and (dig "deleteClaims" true $guard) (lt (int .Values.replicaCount) 32) }}
{{- $events := $isHarmless | ternary "pre-rollback" "pre-upgrade,pre-rollback" }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
{{ include "godwit.guardMetadata" (list . $events 1) }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "godwit.guardMetadata" (list . $events 1) }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get]
    resourceNames: [{{ include "godwit.fullname" . | quote }}]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
    resourceNames:
      {{- range until 32 }}
      - {{ include "godwit.podName" (list $ .) | quote }}
      {{- end }}
  {{- if $deletesClaims }}
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [delete]
    resourceNames:
      {{- range untilStep (int .Values.replicaCount) 32 1 }}
      - "data-{{ include "godwit.podName" (list $ .) }}"
      {{- end }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "godwit.guardMetadata" (list . $events 2) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $account }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
{{ include "godwit.guardMetadata" (list . $events 3) }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: {{- include "godwit.labels" (dict "root" . "component" "guard") | nindent 8 }}
      annotations: {{- toYaml .Values.hooks.podAnnotations | nindent 8 }}
    spec:
      {{- include "godwit.commonPodFields" . | nindent 6 }}
      serviceAccountName: {{ quote $account }}
      automountServiceAccountToken: true
      restartPolicy: Never
      containers:
        - name: guard
          {{- include "godwit.commonContainerFields" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              {{- range list "ask_kubernetes" "guard_rollout" "ask_nodes" "guard_copies" "remove_nodes" }}
              {{- $.Files.Get (printf "files/%s.sh" .) | trim | nindent 14 }}
              {{- end }}
          env:
            - {name: ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount}
            - {name: NAMESPACE, value: {{ quote .Release.Namespace }}}
            - {name: SET, value: {{ include "godwit.fullname" . | quote }}}
            - {name: START, value: {{ int .Values.ordinals.start | quote }}}
            - {name: REPLICAS, value: {{ int .Values.replicaCount | quote }}}
            - {name: PARTITION, value: {{ int $partition | quote }}}
            - {name: CHECKSUM, value: {{ include "godwit.nodePodChecksum" . | quote }}}
            - {name: WAIT_SECONDS, value: {{ dig "waitSeconds" 90 $guard | int | quote }}}
            - {name: DELETES_CLAIMS, value: {{ quote $deletesClaims }}}
            {{- include "godwit.askNodesEnvironment" . | nindent 12 }}
          resources: {{- toYaml .Values.hooks.resources | nindent 12 }}
      {{- include "godwit.jobTokenFields" . | indent 6 }}
{{- end }}

{{- if and .Values.tls.cluster.certManager.enabled (include "godwit.isCluster" .) }}
{{- $issuer := .Values.tls.cluster.certManager.issuerRef }}
{{- if not $issuer }}
{{- $selfSigned := include "godwit.name" (list . "self-signed") }}
{{- $authority := include "godwit.name" (list . "authority") }}
{{- $issuer = dict "kind" "Issuer" "name" $authority }}
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "godwit.metadata" (dict "root" . "name" $selfSigned) }}
spec:
  selfSigned: {}
---
# The authority keeps its key when it is renewed, so nodes with old and new files trust each other.
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "godwit.metadata" (dict "root" . "name" $authority) }}
spec:
  isCA: true
  commonName: godwit-cluster
  duration: 87600h0m0s
  privateKey: {algorithm: ECDSA, rotationPolicy: Never}
  secretName: {{ quote $authority }}
  issuerRef: {kind: Issuer, name: {{ quote $selfSigned }}}
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "godwit.metadata" (dict "root" . "name" $authority) }}
spec:
  ca: {secretName: {{ quote $authority }}}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "godwit.metadata" (dict "root" . "name" (include "godwit.name" (list . "cluster"))) }}
spec:
  commonName: godwit-node
  dnsNames: {{- include "godwit.nodeHosts" . | trim | nindent 4 }}
    {{- if include "godwit.hasEdges" . }}
    - "*.{{ include "godwit.edgeDomain" . }}"
    {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, rotationPolicy: Always}
  secretName: {{ include "godwit.tlsSecretName" (list . "cluster") | quote }}
  issuerRef: {{- toYaml $issuer | nindent 4 }}
{{- end }}

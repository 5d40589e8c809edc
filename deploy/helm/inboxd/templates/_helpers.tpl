{{/* The installation's name. It begins the name of each resource, and is the job label of the metrics. */}}
{{- define "inboxd.name" -}}
{{- $name := ternary .Release.Name (printf "%s-inboxd" .Release.Name) (contains "inboxd" .Release.Name) -}}
{{- $name = default $name .Values.fullnameOverride -}}
{{- if gt (len $name) 53 -}}
{{- fail (printf "the name %s is longer than 53 characters; choose a shorter release name or fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "inboxd.selector" -}}
app.kubernetes.io/name: inboxd
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* The metadata of a resource. It takes root, and optionally suffix, labels and annotations. */}}
{{- define "inboxd.metadata" -}}
name: {{ include "inboxd.name" .root }}{{ .suffix }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- $own := include "inboxd.selector" .root | fromYaml }}
  {{- $_ := set $own "app.kubernetes.io/managed-by" .root.Release.Service }}
  {{- $_ := set $own "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_") }}
  {{- merge $own (default dict .labels) (default dict .root.Values.commonLabels) | toYaml | nindent 2 }}
{{- with .annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
The Deployments as YAML, by component. Each has the fields of the value deployment, its roles, and the suffix of its
name. The main Deployment keeps its name and selector when a role is separated, so webhooks are not interrupted.
*/}}
{{- define "inboxd.deployments" -}}
{{- $base := deepCopy .Values.deployment -}}
{{- $_ := set $base "settings" (mergeOverwrite (deepCopy .Values.settings) $base.settings) -}}
{{- $all := dict -}}
{{- $roles := list "ingest" -}}
{{- range $role := list "processor" "admin" -}}
  {{- $own := get $.Values.separate $role -}}
  {{- if $own.enabled -}}
    {{- $fixed := dict "roles" (list $role) "suffix" (printf "-%s" $role) -}}
    {{- $_ := set $all $role (mergeOverwrite (deepCopy $base) (deepCopy $own) $fixed) -}}
  {{- else if omit $own "enabled" -}}
    {{- fail (printf "separate.%s has values that have no effect; set separate.%s.enabled, or remove them" $role $role) -}}
  {{- else -}}
    {{- $roles = append $roles $role -}}
  {{- end -}}
{{- end -}}
{{- $_ := set $all "main" (mergeOverwrite $base (dict "roles" $roles "suffix" "")) -}}
{{- toYaml $all -}}
{{- end -}}

{{/* A setting as the value of a flag. Helm would print a large number as 6.7108864e+07. */}}
{{- define "inboxd.flagValue" -}}
{{- if kindIs "slice" . }}{{ join "," . }}{{ else if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end -}}
{{- end -}}

{{/* The seconds that a pod gets to stop: the settings drain-delay and drain, and time to record the last results. */}}
{{- define "inboxd.gracePeriod" -}}
{{- toDate "2006-01-02 MST" "1970-01-01 UTC" | mustDateModify (get . "drain-delay" | default "3s")
    | mustDateModify (get . "drain" | default "20s") | mustDateModify "17s" | unixEpoch -}}
{{- end -}}

{{/* The labels of a pod. It takes root, component, roles and more labels. Services select pods by their roles. */}}
{{- define "inboxd.podLabels" -}}
{{- $labels := include "inboxd.selector" .root | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/component" .component -}}
{{- range .roles }}{{ $_ := set $labels (printf "inboxd/%s" .) "true" }}{{ end -}}
{{- if .roles }}{{ $_ := set $labels "inboxd/instance" "true" }}{{ end -}}
{{- merge $labels (default dict .labels) | toYaml -}}
{{- end -}}

{{/*
Labels or annotations without those that ask a service mesh for a sidecar, because a Job never ends while the sidecar
runs. Those that refuse a sidecar stay.
*/}}
{{- define "inboxd.withoutSidecar" -}}
{{- $kept := deepCopy . -}}
{{- range list "sidecar.istio.io/inject" "linkerd.io/inject" "kuma.io/sidecar-injection" "consul.hashicorp.com/connect-inject" "dapr.io/enabled" -}}
  {{- if not (has (get $kept . | lower) (list "false" "disabled")) }}{{ $_ := unset $kept . }}{{ end -}}
{{- end -}}
{{- toYaml $kept -}}
{{- end -}}

{{/*
A Deployment's affinity. It takes root, component and deployment. Spreading is an anti-affinity, because a topology
spread constraint would replace the scheduler's default constraints, which spread over zones.
*/}}
{{- define "inboxd.affinity" -}}
{{- $affinity := deepCopy (default dict .deployment.affinity) -}}
{{- if and .deployment.spreadOverNodes (not $affinity.podAntiAffinity) (not .deployment.topologySpreadConstraints) -}}
  {{- $labels := set (include "inboxd.selector" .root | fromYaml) "app.kubernetes.io/component" .component -}}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) -}}
  {{- $preferred := list (dict "weight" 100 "podAffinityTerm" $term) -}}
  {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" $preferred) -}}
{{- end -}}
{{- toYaml $affinity -}}
{{- end -}}

{{/* The spec of an Ingress. It takes values, host, paths and service. */}}
{{- define "inboxd.ingress" -}}
rules:
  - host: {{ quote .host }}
    http:
      paths:
        {{- range .paths }}
        - path: {{ quote . }}
          pathType: Prefix
          backend:
            service: {{ toJson $.service }}
        {{- end }}
{{- with .values.className }}
ingressClassName: {{ quote . }}
{{- end }}
{{- with .values.tlsSecret }}
tls:
  - {hosts: [{{ quote $.host }}], secretName: {{ quote . }}}
{{- end }}
{{- end -}}

{{/* The fields that all pods share. It takes root, deployment, and optionally more volumes. */}}
{{- define "inboxd.pod" -}}
{{- $values := .root.Values -}}
enableServiceLinks: false # a Service named inboxd would set INBOXD_… variables
automountServiceAccountToken: false
securityContext: {{- toYaml $values.podSecurityContext | nindent 2 }}
{{- with $values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with $values.initContainers }}
initContainers: {{- toYaml . | nindent 2 }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" }}
{{- with get $.deployment $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- $volumes := concat $values.volumes (default list .volumes) }}
{{- range $i, $name := $values.secretFiles }}
{{- $volumes = append $volumes (dict "name" (printf "secret-%d" $i) "secret" (dict "secretName" $name)) }}
{{- end }}
{{- with $volumes }}
volumes: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The fields that all containers share. It takes root, secrets (by variable), and optionally more mounts. */}}
{{- define "inboxd.container" -}}
{{- $values := .root.Values -}}
{{- if not (and $values.image.repository $values.image.tag) -}}
{{- fail "set image.repository and image.tag; no image is published, so build one from the Dockerfile" -}}
{{- end -}}
image: {{ printf "%s:%s" $values.image.repository $values.image.tag | quote }}
imagePullPolicy: {{ $values.image.pullPolicy }}
securityContext: {{- toYaml $values.securityContext | nindent 2 }}
env:
  {{- range $variable, $from := .secrets }}
  - name: {{ $variable }}
    valueFrom:
      secretKeyRef: {name: {{ quote $from.secret }}, key: {{ quote $from.key }}}
  {{- end }}
  {{- range $values.env }}
  {{- if has .name (list "INBOXD_DATABASE_URL" "INBOXD_SECRET_KEYS" "INBOXD_ROLES" "INBOXD_LISTEN" "INBOXD_ADMIN_LISTEN") }}
  {{- fail (printf "env: the chart sets %s itself; see the values databaseURL, secretKeys and separate" .name) }}
  {{- end }}
  {{- if hasKey $.secrets .name }}
  {{- fail (printf "env: the chart sets %s itself, from the value bucketCredentials" .name) }}
  {{- end }}
  - {{ toJson . }}
  {{- end }}
  {{- /* inboxd refuses an empty flag, so an empty setting becomes a variable. */}}
  {{- range $name, $value := .settings }}
  {{- if not (include "inboxd.flagValue" $value) }}
  - {name: INBOXD_{{ upper $name | replace "-" "_" }}, value: ""}
  {{- end }}
  {{- end }}
{{- with $values.envFrom }}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
{{- $mounts := concat $values.volumeMounts (default list .mounts) }}
{{- range $i, $name := $values.secretFiles }}
{{- $path := printf "/run/secrets/%s" $name }}
{{- $mounts = append $mounts (dict "name" (printf "secret-%d" $i) "mountPath" $path "readOnly" true) }}
{{- end }}
{{- with $mounts }}
volumeMounts: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

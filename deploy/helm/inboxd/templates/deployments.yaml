{{- if gt (len .Values.apply) 200000 }}
{{- fail "apply has more than 200000 bytes, which don't fit into a pod's annotations; run `inboxd apply` instead" }}
{{- end }}
{{- range $component, $d := include "inboxd.deployments" . | fromYaml }}
{{- $_ := set $d "affinity" (include "inboxd.affinity" (dict "root" $ "component" $component "deployment" $d) | fromYaml) }}
{{- include "inboxd.checkSpool" (dict "root" $ "settings" $d.settings) }}
{{- $labels := merge dict (default dict $.Values.podLabels) (default dict $.Values.commonLabels) }}
{{- $annotations := deepCopy $.Values.podAnnotations }}
{{- $volumes := list }}
{{- $mounts := list }}
{{- $applies := and $.Values.apply (has "admin" $d.roles) }}
{{- if $applies }}
{{- /*
The file is part of the pod template. A ConfigMap would change for the old pods too, so after an upgrade with a mistake
in the file they couldn't restart either.
*/}}
{{- $_ := set $annotations "inboxd/apply" $.Values.apply }}
{{- $item := dict "path" "inboxd.yaml" "fieldRef" (dict "fieldPath" "metadata.annotations['inboxd/apply']") }}
{{- $volumes = list (dict "name" "apply" "downwardAPI" (dict "items" (list $item))) }}
{{- $mounts = list (dict "name" "apply" "mountPath" "/etc/inboxd/apply" "readOnly" true) }}
{{- end }}
{{- $scheme := ternary "HTTPS" "HTTP" (hasKey $d.settings "admin-tls-cert") }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "inboxd.metadata" (dict "root" $ "suffix" $d.suffix) | nindent 2 }}
spec:
  {{- $scale := include "inboxd.replicas" (dict "root" $ "deployment" $d) | fromYaml }}
  {{- if hasKey $scale "replicas" }}
  replicas: {{ $scale.replicas }}
  {{- end }}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1} # one more pod at a time, because each needs database connections
  selector:
    matchLabels:
      {{- include "inboxd.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $component }}
  template:
    metadata:
      labels: {{- include "inboxd.podLabels" (dict "root" $ "component" $component "roles" $d.roles "labels" $labels) | nindent 8 }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "inboxd.pod" (dict "root" $ "deployment" $d "volumes" $volumes) | nindent 6 }}
      terminationGracePeriodSeconds: {{ include "inboxd.gracePeriod" $d.settings }}
      containers:
        - name: inboxd
          {{- $secrets := dict "INBOXD_DATABASE_URL" $.Values.databaseURL "INBOXD_SECRET_KEYS" $.Values.secretKeys }}
          {{- $bucket := default dict $.Values.bucketCredentials }}
          {{- range $variable, $field := dict "AWS_ACCESS_KEY_ID" "accessKeyID" "AWS_SECRET_ACCESS_KEY" "secretAccessKey" }}
          {{- if $bucket.secret }}
          {{- $_ := set $secrets $variable (dict "secret" $bucket.secret "key" (get $bucket $field | default $variable)) }}
          {{- end }}
          {{- end }}
          {{- $container := dict "root" $ "secrets" $secrets "mounts" $mounts "settings" $d.settings }}
          {{- include "inboxd.container" $container | nindent 10 }}
          args:
            - serve
            - "--roles={{ join "," $d.roles }}"
            - "--listen=:8080"
            - "--admin-listen=:8081"
            {{- if $applies }}
            - "--apply=/etc/inboxd/apply/inboxd.yaml"
            {{- end }}
            {{- range $name, $value := $d.settings }}
            {{- with include "inboxd.flagValue" $value }}
            - {{ printf "--%s=%s" $name . | quote }}
            {{- end }}
            {{- end }}
          ports:
            {{- if has "ingest" $d.roles }}
            - {name: public, containerPort: 8080}
            {{- end }}
            - {name: admin, containerPort: 8081}
          # Every role has the operators' listener. With --apply and no spool, it answers only after the apply.
          startupProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 3
          # /healthz doesn't depend on the database, because a restart doesn't help while the database is down.
          livenessProbe:
            httpGet: {path: /healthz, port: admin, scheme: {{ $scheme }}}
            timeoutSeconds: 5
          resources: {{- toYaml $d.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

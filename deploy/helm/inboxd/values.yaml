# The chart's values; docs/kubernetes.md explains how to use them. values.schema.json refuses unknown names.

fullnameOverride: "" # begins the name of each resource; by default, that is derived from the release's name
commonLabels: {} # for all resources and pods; selectors don't use them

# No image is published. Build one from the Dockerfile, and push it to your registry.
image:
  repository: "" # required
  tag: "" # required; may end in @sha256:…
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# The chart creates no Secret. These values name existing Secrets and their keys.
databaseURL: {secret: inboxd, key: INBOXD_DATABASE_URL}
secretKeys: {secret: inboxd, key: INBOXD_SECRET_KEYS}

# The credentials for the buckets of the settings spool and archive. Without a Secret, the pods use their cloud's role.
bucketCredentials: {secret: "", accessKeyID: AWS_ACCESS_KEY_ID, secretAccessKey: AWS_SECRET_ACCESS_KEY}

# Names of Secrets to mount. Each key becomes the file /run/secrets/SECRET/KEY, for references such as file:/….
secretFiles: []

# Flags of `inboxd serve` without their dashes, such as "public-url: https://hooks.example.com"; see docs/settings.md.
settings: {}

# The text of a file for `inboxd apply`. Pods with the role admin apply it when they start.
# To read it from a file, pass --set-file apply=inboxd.yaml.
apply: ""

# The values from here to securityContext apply to all pods, including the migration's. Except for the name of the
# service account, they are Kubernetes' own fields.
env: [] # such as {name: OTEL_SERVICE_NAME, value: inboxd}
envFrom: []
volumes: []
volumeMounts: []
initContainers: [] # such as a database proxy, with restartPolicy: Always
serviceAccountName: "" # an existing account, such as one that may write to the buckets of the spool and the archive
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# The main Deployment. It has the role ingest, and every role that isn't separate.
deployment:
  replicas: 2 # ignored with autoscaling
  resources:
    requests: {cpu: 250m, memory: 256Mi} # for ordinary webhooks; large bodies need 1Gi, see docs/install.md
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 3 # each pod opens up to 28 database connections by default
    cpuPercent: 70 # of resources.requests.cpu
  disruptionBudget:
    enabled: true
    maxUnavailable: 1
  settings: {} # override the settings above
  spreadOverNodes: true # a preference; ignored if you set affinity.podAntiAffinity or topologySpreadConstraints
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  priorityClassName: ""

# Roles with a Deployment of their own. Each inherits the values under deployment, and can override any of them.
separate:
  processor: {enabled: false}
  admin: {enabled: false}

# A Job that runs `inboxd migrate up` before each installation and upgrade. It is scheduled like the main Deployment.
migration:
  enabled: true
  databaseURL: {} # overrides secret or key; a migration needs a direct connection, without a pooler
  podLabels: {} # added to those above, of which the Job omits the ones that ask a service mesh for a sidecar
  podAnnotations: {} # likewise
  resources:
    requests: {cpu: 100m, memory: 64Mi}

# The Service for webhooks. The operators' Service always has the type ClusterIP.
service:
  type: ClusterIP
  port: 80
  externalTrafficPolicy: "" # Local keeps the senders' addresses; needs the type NodePort or LoadBalancer
  annotations: {}

# An Ingress for webhooks, at the host of the setting public-url. It never exposes the operators' listener.
ingress:
  enabled: false
  className: ""
  annotations: {}
  tlsSecret: ""
  sources: [] # route only these sources; if empty, route all

# An Ingress for the console and the API, at the host and path of the setting admin-url.
adminIngress:
  enabled: false
  className: ""
  annotations: {}
  tlsSecret: ""

# A NetworkPolicy for connections to the pods. Both lists have Kubernetes' peers, such as {podSelector: {}}.
networkPolicy:
  enabled: false
  publicFrom: [] # who may send webhooks; if empty, everyone
  adminFrom: [] # who may reach the operators' listener; if empty, no other pod

# Resources for the Prometheus Operator.
monitoring:
  enabled: false # a ServiceMonitor
  alerts: true # with a PrometheusRule that has inboxd's alerts
  token: {secret: inboxd-prometheus, key: token} # from `inboxd tokens create prometheus`
  labels: {} # by which your Prometheus selects both resources
  interval: 15s
  tlsConfig: {} # with the setting admin-tls-cert

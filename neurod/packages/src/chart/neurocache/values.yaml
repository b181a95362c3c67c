# Hosts and their origins, as in origins.yaml: { example.com: "http://shop.default:3000" }, or a list with routes.
sites:
# The other keys of origins.yaml, such as acme and trusted-proxies. Pods reload changes without a restart.
config: {}

# Without a value there are three pods at first, and an upgrade keeps what "kubectl scale" has set.
replicas:

image:
  repository: localhost/neurocache
  # By default the version of the chart.
  tag: ""
  pullSecrets: []

# A Secret whose key "secret" has 32 to 512 visible characters. Without it the chart creates one, once. Tools that use
# "helm template", such as Argo CD, need it: they would create another secret each time.
existingSecret: ""

# The label of a pod that names its zone. Kubernetes 1.35 copies this one and topology.kubernetes.io/region from the
# host. Pods without the label form one zone.
zoneLabel: topology.kubernetes.io/zone

# The size of the cache. The volume needs about 1Gi more.
slabSize: 1g
storage:
  size: 4Gi
  className: ""
# Volumes for the cache, instead of slabSize: [{ size: 2Ti, slabSize: 1900g, className: fast }]. Kubernetes changes this
# list only after "kubectl delete statefulset --cascade=orphan".
disks: []

# The heap and the buffers follow the memory limit. The rest of it holds the index and the most used parts of the cache.
# The limit must be twice the index, which takes up to 585Mi for each disk. Add 50Mi for each million objects.
resources:
  requests: { cpu: 100m, memory: 512Mi }
  limits: { memory: 1Gi }

service:
  type: LoadBalancer
  # Local keeps the visitors' addresses.
  externalTrafficPolicy: Local
  # UDP on port 443. Some load balancers cannot mix it with TCP.
  http3: true
  annotations: {}

networkPolicy:
  # Lets only the pods of this release reach ports 7000 and 8080. Ports 80 and 443 are open to everyone.
  enabled: true
  # Who else may reach port 8080, such as applications that purge: [{ podSelector: { matchLabels: { app: shop } } }].
  # If this is empty and the ServiceMonitor is enabled, all pods may. Otherwise, list Prometheus here, too.
  adminFrom: []

autoscaling:
  enabled: false
  minReplicas: 3
  maxReplicas: 9
  # CPU time of each pod.
  targetCPU: 500m

serviceMonitor:
  enabled: false
  # A Secret with the keys "token", from "neuroctl token create --scope read", and "ca.pem".
  secret: ""
  labels: {}

# More options of neurod, such as { NEURO_LOG_FORMAT: json }, and JVM options in JDK_JAVA_OPTIONS.
env: {}
# For certificates and other files that the configuration names.
volumes: []
volumeMounts: []
podAnnotations: {}
nodeSelector: {}
tolerations: []

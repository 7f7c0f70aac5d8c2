# web must have a pod in each zone, so the lost one waits for its zone under either policy. The pods of api can be packed.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  replications: 3
  horizon: 20m
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 3
          template:
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: api }
        spec:
          replicas: 6
          selector: { matchLabels: { app: api } }
          template:
            metadata: { labels: { app: api } }
            spec:
              containers: [{ name: main, image: "registry.example/api:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
  failures: [{ kind: power, scope: { zone: c }, at: 2m, for: 12m }]

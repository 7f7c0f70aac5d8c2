# Two pods that are spread over nodes only. With this seed, the scenario's own runs have them in different zones.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: three-zones.yaml
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 2
          template:
            spec:
              topologySpreadConstraints:
                - maxSkew: 1
                  topologyKey: kubernetes.io/hostname
                  whenUnsatisfiable: ScheduleAnyway
                  labelSelector: { matchLabels: { app: web } }
  failures: [{ name: a-lost, kind: power, scope: { zone: a }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst }]

apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  horizon: 80m
  replications: 2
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
                - maxSkew: 1
                  topologyKey: topology.kubernetes.io/zone
                  whenUnsatisfiable: DoNotSchedule
                  nodeTaintsPolicy: Honor
                  labelSelector: { matchLabels: { app: web } }
  failures:
    - { name: reboots, kind: power, scope: { nodeOf: deployment/default/web }, every: 20m, count: 3, for: 3m }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 2m, over: worst }]

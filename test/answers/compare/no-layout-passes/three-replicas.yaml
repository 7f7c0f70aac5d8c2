apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: three-replicas }
spec:
  extends: ../../common/three-zones.yaml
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
  failures: [{ name: node-lost, kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 30s, over: worst }]

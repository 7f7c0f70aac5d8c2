apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  horizon: 25m
  warmUp: 1m
  replications: 1
  topology:
    regions:
    - name: home
      zones:
      - name: a
        nodePools:
        - { name: w, count: 3, allocatable: { cpu: "4", memory: 16Gi } }
  controlPlane: { managed: true }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: default/web, from: { home: 30/s }, inCluster: true }]
    rollouts: [{ at: 10m, deployment: default/web, change: template }]
  failures: [{ kind: power, scope: { node: a-w-2 }, at: 2m }]

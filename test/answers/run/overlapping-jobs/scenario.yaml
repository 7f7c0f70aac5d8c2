apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: trial }
spec:
  horizon: 60m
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
    rollouts: [{ at: 30m, deployment: default/web, change: template }]

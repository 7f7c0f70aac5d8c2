apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: trial }
spec:
  horizon: 5m
  warmUp: 1m
  replications: 1
  topology:
    regions:
    - name: home
      zones:
      - name: a
        nodePools:
        - { name: w, count: 2, allocatable: { cpu: "4", memory: 8Gi }, min: 2, max: 6 }
  controlPlane: { managed: true }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: default/web, from: { home: 30/s }, inCluster: true }]
    load: [{ of: deployment/default/web, cpu: 5ms, memory: 1500Mi }]
  autoscaling: { nodes: {} }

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
        - { name: w, count: 1, allocatable: { cpu: "8", memory: 16Gi } }
  controlPlane: { managed: true }
  workload:
    manifests: [app.yaml]
    traffic: [{ service: default/web, from: { home: 5/s }, inCluster: true }]
    load: [{ of: deployment/default/web, cpu: 80ms }]
  objectives: [{ metric: responseTimeP99, of: service/default/web, atMost: 400ms }]

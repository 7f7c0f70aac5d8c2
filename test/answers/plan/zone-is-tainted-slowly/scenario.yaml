apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  horizon: 10m
  controlPlane: { managed: true, controllerManager: { nodeEvictionRate: 0.001 } }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
  workload:
    objects:
      - { apiVersion: apps/v1, kind: Deployment, metadata: { namespace: default, name: web }, spec: { replicas: 4, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "4" } } }] } } } }

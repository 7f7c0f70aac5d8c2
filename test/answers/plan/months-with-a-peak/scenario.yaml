apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 12m
  provider: eks
  controlPlane: { managed: true }
  topology:
    sites:
      - name: region
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi }, min: 1, max: 20 }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi }, min: 1, max: 20 }] }
          - { name: c, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "8", memory: 32Gi }, min: 1, max: 20 }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 4
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "4", memory: 1Gi } } }]
  autoscaling: { nodes: { by: cluster-autoscaler } }

# Four nodes of 8 CPUs in each of three zones, at 292 a month each, and 48 CPUs in pods of 4.
# With N nodes in each zone, any two zones hold 16 N CPUs.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: budget }
spec:
  horizon: 15m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 4, price: 0.4, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: shop }
        spec:
          replicas: 12
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "4", memory: 1Gi } } }]

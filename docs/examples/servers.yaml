# The shop of budget.yaml on servers that are bought, in three data centres.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: servers }
spec:
  horizon: 15m
  controlPlane: { managed: true }
  topology:
    currency: EUR
    procurement: { leadTime: 3mo, lifetime: 5y }
    regions:
      - name: region
        zones:
          - name: a
            nodePools: &pools
              - name: apps
                count: 4
                allocatable: { cpu: "8", memory: 32Gi }
                procurement: { purchasePrice: 9000, runningCost: 80 }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: shop }
        spec:
          replicas: 48
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]

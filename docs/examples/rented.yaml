# The shop of budget.yaml on EKS, with the offer of a commitment.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: rented }
spec:
  horizon: 15m
  provider: eks
  controlPlane: { managed: true }
  topology:
    currency: USD
    procurement: { commitment: { discount: 35%, term: 1y } }
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 4, instanceType: m6i.2xlarge, price: 0.384 }] }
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

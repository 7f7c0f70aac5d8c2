# Two nodes of 8 CPUs in each of three zones, and six pods of 1 CPU without placement rules.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 12m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 2, price: 1, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    traffic: [{ service: default/web, from: { region: 10/s }, inCluster: true }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 6
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }

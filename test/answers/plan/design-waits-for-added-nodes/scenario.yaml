apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../design-objectives-conflict/scenario.yaml
  objectives: [{ $patch: replace }, { metric: rto, of: deployment/default/web, atMost: 30m, over: worst, under: { site: city } }]
  plan:
    layouts:
      capacity: 100%
      times: { addNodes: 15m }
      stores: [{ of: statefulset/default/pg, centres: [[a, far]], replication: [async] }]
  workload:
    traffic: [{ $patch: replace }, { service: default/web, from: { city: 10/s } }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 6
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }

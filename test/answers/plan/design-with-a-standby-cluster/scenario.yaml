apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 8m
  topology:
    sites:
      - name: city
        centres: [{ name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "4", memory: 16Gi } }] }]
      - name: remote
        centres: [{ name: far }]
    links: [{ between: [a, far], oneWay: 9ms }]
  controlPlane: { price: 0.1, etcd: { members: { a: 3 } } }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst, under: { site: city } }]
  plan: { layouts: { only: [stretched, hotStandby], etcd: [{ a: 2, far: 1 }, { a: 3 }, { a: 5 }], times: { decide: 5m, restoreEtcd: 5m } } }
  workload:
    traffic: [{ service: default/web, from: { city: 10/s } }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }

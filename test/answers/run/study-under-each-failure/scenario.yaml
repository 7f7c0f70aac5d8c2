apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
    links:
      - { between: [a, b], oneWay: 500us }
      - { between: [a, far], oneWay: 5ms }
      - { between: [b, far], oneWay: 5ms }
  controlPlane: { managed: true }
  network: { entryFailover: 30s }
  workload:
    traffic: [{ service: default/web, from: { city: 100/s } }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 3
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }]
              containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }

apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 10m
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 2, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
      - name: remote
        centres:
          - { name: far, nodePools: [{ name: app, count: 1, price: 0.4, allocatable: { cpu: "4", memory: 32Gi } }] }
    links:
      - { between: [a, b], oneWay: 500us }
      - { between: [a, far], oneWay: 5ms }
      - { between: [b, far], oneWay: 5ms }
  controlPlane: { price: 0.1, etcd: { members: { a: 1, b: 1, far: 1 } } }
  actors:
    - { name: disaster, when: { unreachable: { location: city, for: 1m } }, after: 1m, do: [{ forceNewCluster: etcd-far-0, duration: 1m }] }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 15m, over: worst, under: { site: city } }]
  plan: { layouts: { only: [stretched], etcd: [{ a: 1, b: 1, far: 1 }] } }
  workload:
    traffic: [{ service: default/web, from: { city: 300/s } }]
    load: [{ of: deployment/default/web, cpu: 20ms }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 5
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }]
              containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "2", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }

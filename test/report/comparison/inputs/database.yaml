# A Service that needs a database, under the loss of each zone in turn. Both policies spread every workload evenly.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: primary }
spec:
  replications: 6
  warmUp: 2m
  horizon: 8m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - name: a
            nodePools: &pools
              - { name: apps, count: 2, allocatable: { cpu: "8", memory: 32Gi } }
          - { name: b, nodePools: *pools }
          - { name: c, nodePools: *pools }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: shop }
        spec:
          replicas: 6
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }]
              containers: [{ name: main, image: "registry.example/web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: shop, annotations: { seatrial.dev/application: patroni } }
        spec:
          replicas: 3
          serviceName: db
          podManagementPolicy: Parallel
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: db } } }]
              containers: [{ name: main, image: "registry.example/db:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
      - { apiVersion: v1, kind: Service, metadata: { name: db, namespace: shop }, spec: { selector: { app: db, spilo-role: master }, ports: [{ port: 5432 }] } }
      - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    calls: [{ from: deployment/shop/web, to: shop/db }]
    defaultTraffic: { rate: 10/s, except: [shop/db] }
  applications: { detect: true }
  policies: [default, { name: best-fit, plugin: BestFit }]
  primary: { metric: nodesUsed }
  failures:
    - { name: lost, kind: power, scope: { eachZone: true }, at: 4m, separateRuns: true }

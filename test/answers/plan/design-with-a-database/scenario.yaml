apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 20m
  topology:
    currency: EUR
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [&app { name: app, count: 2, price: 0.5, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: b, nodePools: [*app] }
      - name: remote
        centres: [{ name: far }]
    links:
      - { between: [a, b], oneWay: 500us }
      - { between: [a, far], oneWay: 7ms }
      - { between: [b, far], oneWay: 7ms }
  controlPlane:
    price: 0.2
    etcd: { members: { a: 2, b: 1 } }
  network:
    entryPoints:
      - { name: gslb, kind: dns, ttl: 10s, check: { every: 10s, failures: 2, service: shop/portal } }

  applications:
    rules:
      - { of: statefulset/shop/pg, profile: patroni, replication: { mode: async, lag: 5s } }
  data:
    - { of: statefulset/shop/pg, writes: 10/s, backup: { every: 1h, in: far, restore: 2h } }

  objectives:
    - { metric: rto, of: deployment/shop/portal, atMost: 5m, over: worst, under: [anyCentre] }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 0s, over: worst, under: [anyCentre] }
    - { metric: rto, of: deployment/shop/portal, atMost: 15m, over: worst, under: { site: city } }
    - { metric: rpo, of: statefulset/shop/pg, atMost: 1m, over: worst, under: { site: city } }

  plan:
    layouts:
      only: [stretched]
      etcd: [{ a: 1, b: 1, far: 1 }]
      times: { decide: 4m, restoreEtcd: 1m, promote: 1m }
      stores: [{ of: statefulset/shop/pg, centres: [[a, b], [a, far]], replication: [nearest, remote] }]

  workload:
    traffic: [{ service: shop/portal, from: { city: 10/s } }]
    calls: [{ from: deployment/shop/portal, to: shop/pg }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: portal, namespace: shop }
        spec:
          replicas: 2
          selector: { matchLabels: { app: portal } }
          template:
            metadata: { labels: { app: portal } }
            spec:
              containers:
                - name: portal
                  image: registry.example/portal:1
                  resources: { requests: { cpu: "2", memory: 4Gi } }
                  readinessProbe: { httpGet: { path: /ready, port: 8080 } }
      - apiVersion: v1
        kind: Service
        metadata: { name: portal, namespace: shop }
        spec: { selector: { app: portal }, ports: [{ port: 8080 }] }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: pg, namespace: shop }
        spec:
          replicas: 2
          serviceName: pg
          selector: { matchLabels: { app: pg } }
          template:
            metadata: { labels: { app: pg } }
            spec:
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    - { topologyKey: topology.kubernetes.io/zone, labelSelector: { matchLabels: { app: pg } } }
              containers:
                - { name: postgres, image: ghcr.io/zalando/spilo-17, resources: { requests: { cpu: "2", memory: 8Gi } } }
      - apiVersion: v1
        kind: Service
        metadata: { name: pg, namespace: shop }
        spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 5432 }] }

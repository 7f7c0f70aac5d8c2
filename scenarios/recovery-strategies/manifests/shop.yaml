# A portal, and the PostgreSQL under Patroni that each of its requests needs. Every cluster is deployed from this file.
apiVersion: apps/v1
kind: Deployment
metadata: { name: portal, namespace: shop }
spec:
  replicas: 8
  selector: { matchLabels: { app: portal } }
  template:
    metadata: { labels: { app: portal } }
    spec:
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: portal } } }
      containers:
        - name: portal
          image: registry.example/portal:1
          resources: { requests: { cpu: "2", memory: 4Gi } }
          readinessProbe: { httpGet: { path: /ready, port: 8080 } }
---
apiVersion: v1
kind: Service
metadata: { name: portal, namespace: shop }
spec: { selector: { app: portal }, ports: [{ port: 8080 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pg, namespace: shop }
spec:
  replicas: 2
  serviceName: pg
  selector: { matchLabels: { app: pg } }
  template:
    metadata: { labels: { app: pg } }
    spec:
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: pg } } }
      containers:
        - { name: postgres, image: ghcr.io/zalando/spilo-17, resources: { requests: { cpu: "2", memory: 8Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: pg, namespace: shop }
spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 5432 }] }

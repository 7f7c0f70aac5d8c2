apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  replicas: 3
  serviceName: db
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec: { containers: [{ name: db, image: spilo }] }
---
{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db, spilo-role: master }, ports: [{ port: 5432 }] } }

apiVersion: apps/v1
kind: Deployment
metadata: { name: svc-eb020120 }
spec:
  replicas: 2
  selector: { matchLabels: { app: svc-eb020120 } }
  template:
    metadata: { labels: { app: svc-eb020120 } }
    spec: { containers: [{ name: main, image: app }] }
---
apiVersion: v1
kind: Service
metadata: { name: svc-eb020120 }
spec: { selector: { app: svc-eb020120 }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: svc-d31d0997 }
spec:
  replicas: 1
  selector: { matchLabels: { app: svc-d31d0997 } }
  template:
    metadata: { labels: { app: svc-d31d0997 } }
    spec: { containers: [{ name: main, image: app }] }
---
apiVersion: v1
kind: Service
metadata: { name: svc-d31d0997 }
spec: { selector: { app: svc-d31d0997 }, ports: [{ port: 80 }] }

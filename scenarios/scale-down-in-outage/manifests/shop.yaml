apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: follows, namespace: shop }
spec:
  replicas: 12
  selector: { matchLabels: { app: follows } }
  template:
    metadata: { labels: { app: follows } }
    spec:
      containers:
        - { name: web, image: shop/web:1, resources: { requests: { cpu: "1", memory: 1Gi }, limits: { cpu: "1", memory: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: follows, namespace: shop }
spec: { selector: { app: follows }, ports: [{ port: 80 }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: follows, namespace: shop }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: follows }
  minReplicas: 2
  maxReplicas: 20
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: stays, namespace: shop }
spec:
  replicas: 12
  selector: { matchLabels: { app: stays } }
  template:
    metadata: { labels: { app: stays } }
    spec:
      containers:
        - { name: web, image: shop/web:1, resources: { requests: { cpu: "1", memory: 1Gi }, limits: { cpu: "1", memory: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: stays, namespace: shop }
spec: { selector: { app: stays }, ports: [{ port: 80 }] }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: stays, namespace: shop }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: stays }
  minReplicas: 2
  maxReplicas: 20
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } } }]
  behavior: { scaleDown: { selectPolicy: Disabled } } # never scales down

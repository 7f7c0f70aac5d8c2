apiVersion: v1
kind: Namespace
metadata:
  name: web
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: front
  namespace: web
spec:
  replicas: 30
  selector:
    matchLabels: { app: front }
  strategy:
    rollingUpdate: { maxSurge: 25%, maxUnavailable: 0 }
  minReadySeconds: 5
  template:
    metadata:
      labels: { app: front }
    spec:
      terminationGracePeriodSeconds: 20
      containers:
        - name: front
          image: registry.example.com/front:5.1.0
          readinessProbe:
            httpGet: { path: /ready, port: 8080 }
            initialDelaySeconds: 3
          resources:
            requests: { cpu: "1", memory: 2Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: front
  namespace: web
spec:
  selector: { app: front }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: log-agent
  namespace: web
spec:
  selector:
    matchLabels: { app: log-agent }
  updateStrategy:
    rollingUpdate: { maxUnavailable: 2 }
  template:
    metadata:
      labels: { app: log-agent }
    spec:
      # Without this priority, the rollout's surge pods would take the agent's place on a full node.
      priorityClassName: system-node-critical
      containers:
        - name: agent
          image: registry.example.com/log-agent:2.2
          resources:
            requests: { cpu: 50m, memory: 64Mi }

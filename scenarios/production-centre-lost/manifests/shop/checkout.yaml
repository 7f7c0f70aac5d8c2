apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: shop
  labels: { app: checkout }
spec:
  replicas: 12
  selector:
    matchLabels: { app: checkout }
  template:
    metadata:
      labels: { app: checkout, tier: api }
    spec:
      priorityClassName: customer-facing
      # No tolerations are set, so the API server adds the default of 300 s.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: checkout }
      containers:
        - name: checkout
          image: registry.example.com/shop/checkout:2.18.0
          ports:
            - { name: grpc, containerPort: 9090 }
          readinessProbe:
            tcpSocket: { port: grpc }
            initialDelaySeconds: 5
          resources:
            requests: { cpu: "2", memory: 6Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: checkout
  namespace: shop
spec:
  selector: { app: checkout }
  ports:
    - { port: 9090, targetPort: grpc }

apiVersion: apps/v1
kind: StatefulSet
metadata: { name: zookeeper, namespace: shop }
spec:
  replicas: 3
  serviceName: zookeeper
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: zookeeper }
  template:
    metadata:
      labels: { app: zookeeper }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: zookeeper }
      containers:
        - name: zookeeper
          image: zookeeper:3.9
          ports: [{ containerPort: 2181 }, { containerPort: 2888 }, { containerPort: 3888 }]
          resources:
            requests: { cpu: 500m, memory: 1Gi }
---
apiVersion: v1
kind: Service
metadata: { name: zookeeper, namespace: shop }
spec:
  selector: { app: zookeeper }
  ports: [{ port: 2181 }]

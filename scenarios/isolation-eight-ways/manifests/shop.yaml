apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: frontend, namespace: shop }
spec:
  replicas: 9
  selector: { matchLabels: { app: frontend } }
  template:
    metadata: { labels: { app: frontend } }
    spec:
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
      containers:
        - name: frontend
          image: registry.example.com/shop/frontend:7.3.1
          resources: { requests: { cpu: "1", memory: 1Gi } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: orders-db, namespace: shop }
spec:
  serviceName: orders-db
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: orders-db } }
  template:
    metadata: { labels: { app: orders-db } }
    spec:
      containers:
        - name: postgres
          image: registry.example.com/postgres:16.4
          resources: { requests: { cpu: "2", memory: 8Gi } }
---
# The pricing and risk services run on dedicated cores.
apiVersion: apps/v1
kind: Deployment
metadata: { name: pricing, namespace: shop }
spec:
  replicas: 5
  selector: { matchLabels: { app: pricing } }
  template:
    metadata: { labels: { app: pricing } }
    spec:
      nodeSelector: { seatrial.dev/node-pool: fast }
      containers:
        - name: pricing
          image: registry.example.com/shop/pricing:3.0.2
          resources: { requests: { cpu: "3", memory: 4Gi }, limits: { cpu: "3", memory: 4Gi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: risk, namespace: shop }
spec:
  replicas: 5
  selector: { matchLabels: { app: risk } }
  template:
    metadata: { labels: { app: risk } }
    spec:
      nodeSelector: { seatrial.dev/node-pool: fast }
      containers:
        - name: risk
          image: registry.example.com/shop/risk:1.9.0
          resources: { requests: { cpu: "2", memory: 4Gi }, limits: { cpu: "2", memory: 4Gi } }
---
# The accounting service has a single writer. Its volume can be attached to one node at a time.
apiVersion: apps/v1
kind: Deployment
metadata: { name: ledger, namespace: shop }
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app: ledger } }
  template:
    metadata: { labels: { app: ledger } }
    spec:
      tolerations:
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30 }
      affinity:
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions: [{ key: topology.seatrial.dev/rack, operator: In, values: [production-r1] }]
      containers:
        - name: ledger
          image: registry.example.com/shop/ledger:1.4.0
          resources: { requests: { cpu: 500m, memory: 1Gi } }
          volumeMounts: [{ name: books, mountPath: /var/lib/ledger }]
      volumes:
        - { name: books, persistentVolumeClaim: { claimName: ledger-books } }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ledger-books, namespace: shop }
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: block
  resources: { requests: { storage: 20Gi } }
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: block }
provisioner: block.csi.example.com
volumeBindingMode: WaitForFirstConsumer

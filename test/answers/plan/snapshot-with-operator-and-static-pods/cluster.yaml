apiVersion: v1
kind: Node
metadata: { name: a, uid: a, labels: { topology.kubernetes.io/zone: east } }
status: { allocatable: { cpu: "2", memory: 8Gi, pods: "110" } }
---
apiVersion: v1
kind: Node
metadata: { name: b, uid: b, labels: { topology.kubernetes.io/zone: east } }
status: { allocatable: { cpu: "2", memory: 8Gi, pods: "110" } }
---
apiVersion: v1
kind: Pod
metadata:
  name: ring-1
  labels: { app: ring }
  ownerReferences: [{ apiVersion: example.com/v1, kind: Ring, name: ring, uid: ring, controller: true }]
spec: { nodeName: a, containers: [{ name: c, image: c, resources: { requests: { cpu: 900m } } }] }
status: { phase: Running }
---
apiVersion: v1
kind: Pod
metadata:
  name: ring-2
  labels: { app: ring }
  ownerReferences: [{ apiVersion: example.com/v1, kind: Ring, name: ring, uid: ring, controller: true }]
spec: { nodeName: a, containers: [{ name: c, image: c, resources: { requests: { cpu: 900m } } }] }
status: { phase: Running }
---
apiVersion: v1
kind: Pod
metadata:
  name: ring-3
  labels: { app: ring }
  ownerReferences: [{ apiVersion: example.com/v1, kind: Ring, name: ring, uid: ring, controller: true }]
spec: { nodeName: b, containers: [{ name: c, image: c, resources: { requests: { cpu: 900m } } }] }
status: { phase: Running }
---
apiVersion: v1
kind: Pod
metadata:
  name: ring-4
  labels: { app: ring }
  ownerReferences: [{ apiVersion: example.com/v1, kind: Ring, name: ring, uid: ring, controller: true }]
spec: { nodeName: b, containers: [{ name: c, image: c, resources: { requests: { cpu: 900m } } }] }
status: { phase: Running }
---
apiVersion: v1
kind: Pod
metadata:
  name: proxy-a
  annotations: { kubernetes.io/config.mirror: "1" }
spec: { nodeName: a, containers: [{ name: c, image: c, resources: { requests: { cpu: 500m } } }] }
status: { phase: Running }
---
apiVersion: v1
kind: Pod
metadata:
  name: proxy-b
  annotations: { kubernetes.io/config.mirror: "1" }
spec: { nodeName: b, containers: [{ name: c, image: c, resources: { requests: { cpu: 500m } } }] }
status: { phase: Running }

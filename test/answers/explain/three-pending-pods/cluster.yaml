apiVersion: v1
kind: Node
metadata: { name: general }
status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }
---
apiVersion: v1
kind: Node
metadata: { name: gpu, labels: { accelerator: a100 } }
spec: { taints: [{ key: dedicated, value: gpu, effect: NoSchedule }] }
status: { allocatable: { cpu: "4", memory: 8Gi, pods: "110" } }
---
apiVersion: v1
kind: Pod
metadata: { name: running }
spec:
  nodeName: general
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 2700m } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: web }
spec:
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 1500m } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: train }
spec:
  nodeSelector: { accelerator: a100 }
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 500m } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: small }
spec:
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 100m } } }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: settings }

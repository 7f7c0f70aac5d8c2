apiVersion: v1
kind: Pod
metadata: { name: same-1 }
spec:
  schedulingGates: [{ name: example.com/quota }]
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 100m } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: same-2 }
spec:
  schedulingGates: [{ name: example.com/quota }]
  containers: [{ name: main, image: "app:1", resources: { requests: { cpu: 100m } } }]

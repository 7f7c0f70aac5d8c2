apiVersion: v1
kind: Pod
metadata: { name: task }
spec:
  containers: [{ name: main, image: task, resources: { requests: { cpu: "2", memory: 1Gi } } }]

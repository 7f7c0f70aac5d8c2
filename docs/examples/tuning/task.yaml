apiVersion: v1
kind: Pod
metadata: { name: task }
spec:
  restartPolicy: Never
  containers: [{ name: main, image: task, resources: { requests: { cpu: "2", memory: 1Gi } } }]

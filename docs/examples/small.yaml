# A small pod, to ask how many more replicas fit.
apiVersion: v1
kind: Pod
metadata: { name: small, namespace: shop }
spec:
  containers:
    - { name: main, image: registry.example/small:1, resources: { requests: { cpu: 150m, memory: 128Mi } } }

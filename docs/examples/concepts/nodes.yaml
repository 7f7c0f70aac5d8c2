apiVersion: v1
kind: List
items:
  - { apiVersion: v1, kind: Node, metadata: { name: small }, status: { allocatable: { cpu: 1, memory: 4Gi, pods: 110 } } }
  - { apiVersion: v1, kind: Node, metadata: { name: medium }, status: { allocatable: { cpu: 4, memory: 16Gi, pods: 110 } } }
  - { apiVersion: v1, kind: Node, metadata: { name: large }, status: { allocatable: { cpu: 8, memory: 32Gi, pods: 110 } } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, namespace: shop }
    spec:
      containers:
        - { name: web, image: "registry.example/web:1", resources: { requests: { cpu: 2, memory: 4Gi } } }

{ apiVersion: v1, kind: Node, metadata: { name: a, labels: { topology.kubernetes.io/zone: east, kubernetes.io/hostname: a } }, status: { allocatable: { cpu: "4", memory: 16000Mi, pods: "110" } } }
---
{ apiVersion: v1, kind: Node, metadata: { name: b, labels: { topology.kubernetes.io/zone: east, kubernetes.io/hostname: b } }, status: { allocatable: { cpu: "4", memory: 16010Mi, pods: "110" } } }
---
{ apiVersion: v1, kind: Node, metadata: { name: c, labels: { topology.kubernetes.io/zone: west, kubernetes.io/hostname: c } }, status: { allocatable: { cpu: "4", memory: 16000Mi, pods: "110" } } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { namespace: default, name: web }, spec: { replicas: 6, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: main, image: app, resources: { requests: { cpu: "1" } } }] } } } }

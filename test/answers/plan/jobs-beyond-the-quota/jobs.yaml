apiVersion: kueue.x-k8s.io/v1beta2
kind: ResourceFlavor
metadata: { name: any }
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: LocalQueue
metadata: { name: main }
spec: { clusterQueue: team }
---
apiVersion: kueue.x-k8s.io/v1beta2
kind: ClusterQueue
metadata: { name: team }
spec:
  namespaceSelector: {}
  resourceGroups: [{ coveredResources: [cpu], flavors: [{ name: any, resources: [{ name: cpu, nominalQuota: 4 }] }] }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: first, labels: { kueue.x-k8s.io/queue-name: main }, annotations: { seatrial.dev/duration: 1h } }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: i, resources: { requests: { cpu: "4" } } }] } } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: second, labels: { kueue.x-k8s.io/queue-name: main }, annotations: { seatrial.dev/duration: 1h } }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: i, resources: { requests: { cpu: "4" } } }] } } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: third, labels: { kueue.x-k8s.io/queue-name: main }, annotations: { seatrial.dev/duration: 1h } }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: i, resources: { requests: { cpu: "4" } } }] } } }

apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 4
  warmUp: 2m
  horizon: 20m
  topology:
    sites:
      - name: region
        centres:
          - { name: za, nodePools: [{ name: w, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: zb, nodePools: [{ name: w, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
          - { name: zc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "8", memory: 32Gi } }] }
  workload:
    objects:
      - { apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: gp3 }, provisioner: ebs.csi.aws.com, volumeBindingMode: WaitForFirstConsumer, allowedTopologies: [{ matchLabelExpressions: [{ key: topology.kubernetes.io/zone, values: [za] }] }] }
      - { apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: db }, spec: { accessModes: [ReadWriteOnce], storageClassName: gp3, resources: { requests: { storage: 10Gi } } } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: db }
        spec:
          replicas: 1
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec:
              containers: [{ name: db, image: example.com/db, resources: { requests: { cpu: "1", memory: 2Gi } } }]
              volumes: [{ name: d, persistentVolumeClaim: { claimName: db } }]
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
    traffic: [{ service: db, from: { zb: 20/s } }]
  failures: [{ name: za-lost, kind: power, scope: { centre: za }, at: 4m }]

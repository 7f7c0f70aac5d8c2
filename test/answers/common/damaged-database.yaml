# One PostgreSQL pod in zone a. After an outage of 1m, people decide for 9m, and then restore its newest clean copy.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 1
  warmUp: 1m
  horizon: 2h
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: [{ name: apps, count: 1, allocatable: { cpu: "4", memory: 8Gi } }] }
          - { name: b }
  actors:
    - name: restore
      when: { serviceDown: { service: default/db, for: 1m } }
      after: 9m
      do: [{ restoreData: { of: statefulset/default/db, in: a } }]
  workload:
    traffic: [{ service: db, from: { region: 1/s }, inCluster: true }]
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec:
              containers:
                - { name: main, image: "postgres:17", volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }] }
          volumeClaimTemplates:
            - metadata: { name: data }
              spec: { accessModes: [ReadWriteOnce], storageClassName: disks, resources: { requests: { storage: 5Gi } } }
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
      - apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: { name: disks }
        provisioner: ebs.csi.aws.com
        volumeBindingMode: WaitForFirstConsumer

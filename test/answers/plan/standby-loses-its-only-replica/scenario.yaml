apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: clusters }
spec:
  extends: ../../common/city-and-far-clusters.yaml
  clusters: [{ name: dr, replicas: { statefulset/default/db: 1 } }]
  applications: { rules: [{ of: statefulset/default/db, profile: patroni }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 3
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: main, image: "db:1", resources: { requests: { cpu: "1" } } }] }

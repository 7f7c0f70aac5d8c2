# Question: PostgreSQL waits for the nearest of two replicas. Is any write lost?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: sync-nearest }
spec:
  extends: async-everywhere.yaml
  also: [{ metric: writeLatency, of: statefulset/shop/db }]
  applications:
    rules:
      - of: statefulset/shop/db
        replication: { $patch: replace, mode: sync, replicas: 1, promoteAsync: false }

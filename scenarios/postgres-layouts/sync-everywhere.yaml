# Question: PostgreSQL waits up to 30 s for both replicas. What does a copy of every write in both sites cost?
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: sync-everywhere }
spec:
  extends: async-everywhere.yaml
  primary: { metric: writeLatency }
  applications:
    rules:
      - of: statefulset/shop/db
        replication: { $patch: replace, mode: semiSync, replicas: 2, timeout: 30s, promoteAsync: false }

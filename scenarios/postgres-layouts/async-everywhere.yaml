# Question: PostgreSQL has an asynchronous replica in each other centre. Which failures lose writes, and how many?
#
# To see what the remote replica adds, compare this layout with async-metro.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: async-everywhere }
spec:
  extends: async-metro.yaml
  primary: { metric: writesLost, of: statefulset/shop/db }
  workload: { manifests: [manifests/everywhere.yaml] }

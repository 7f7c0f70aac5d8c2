apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: warm }
spec:
  extends: ../../common/city-and-far-clusters.yaml
  clusters: [{ name: dr, replicas: 25% }]
  failures: [{ kind: power, scope: { cluster: main }, at: 2m }]
  workload: { overrides: [{ of: deployment/default/web, replicas: 16 }] }

# Cluster dr runs a quarter of the replicas, until a runbook scales it up after the loss of cluster main.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: warm }
spec:
  extends: city-and-far-clusters.yaml
  clusters: [{ name: dr, replicas: 25% }]
  failures: [{ kind: power, scope: { cluster: main }, at: 2m }]
  actors:
    - { name: disaster, when: { unreachable: { location: main, for: 1m } }, after: 10s, do: [{ scaleUp: dr }] }

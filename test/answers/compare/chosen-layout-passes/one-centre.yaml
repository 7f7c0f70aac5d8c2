apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-centre }
spec:
  extends: ../layouts-share-no-failure/centre-lost.yaml
  replications: 2
  topology: { sites: [{ name: metro, centres: [{ name: b, $patch: delete }] }] }

apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../design-needs-capacity-far-away/scenario.yaml
  objectives: [{ $patch: replace }, { metric: rto, of: deployment/default/web, atMost: 1m, over: worst, under: { site: city } }]

# Two pods without a spread, which BestFit puts on one node. The failures take turns, and the challenge finds worse placements.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../../answers/common/lucky.yaml
  replications: 6
  policies: [default, BestFit]
  failures:
    - { name: a-lost, kind: power, scope: { zone: a }, at: 2m, separateRuns: true }
    - { name: b-lost, kind: power, scope: { zone: b }, at: 2m, separateRuns: true }
    - { name: c-lost, kind: power, scope: { zone: c }, at: 2m, separateRuns: true }

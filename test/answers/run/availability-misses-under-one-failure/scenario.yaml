apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  failures:
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, separateRuns: true }
    - { name: b-lost, kind: power, scope: { centre: b }, at: 1m, separateRuns: true }
  objectives: [{ metric: availability, atLeast: 99.9% }]

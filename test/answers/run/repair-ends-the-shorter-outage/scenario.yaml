apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  horizon: 5m
  failures:
    - { name: cut, kind: isolate, scope: { centre: c }, for: 5s, at: 40s }
    - { name: a-lost, kind: power, scope: { centre: a }, at: 2m }

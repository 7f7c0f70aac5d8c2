apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  extends: ../../common/bank.yaml
  failures:
    - { name: cut, kind: isolate, scope: { centre: c }, for: 5s, at: 40s }

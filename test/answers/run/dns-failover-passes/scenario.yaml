apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/dns-failover.yaml
  failures: [{ kind: power, scope: { eachNode: true }, timeToFailure: 1y, timeToRepair: 1h }]

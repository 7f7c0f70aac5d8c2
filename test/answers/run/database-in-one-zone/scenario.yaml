apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: {name: shop}
spec: {extends: ../../common/rds.yaml, external: [{name: orders, centres: [a]}]}

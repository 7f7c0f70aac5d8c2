apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: warm }
spec:
  extends: ../../common/warm-standby.yaml
  actors:
    - name: disaster
      do:
        - { addNodes: { like: far-app-0, count: 1 }, duration: 1m, cluster: dr }
        - { scaleUp: dr }

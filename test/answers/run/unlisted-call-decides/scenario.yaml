# web has the address of rates, whose only pod starts in zone a. The scenario lists no calls.
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  extends: ../../common/three-zones.yaml
  workload:
    placement: [{ of: deployment/default/rates, nodes: [a-apps-0] }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          template:
            spec:
              topologySpreadConstraints:
                - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }
              containers: [{ name: main, image: "registry.example/web:1", env: [{ name: RATES_URL, value: "http://rates" }] }]
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: rates }
        spec:
          selector: { matchLabels: { app: rates } }
          template:
            metadata: { labels: { app: rates } }
            spec:
              containers: [{ name: main, image: "registry.example/rates:1" }]
      - { apiVersion: v1, kind: Service, metadata: { name: rates }, spec: { selector: { app: rates }, ports: [{ port: 80 }] } }
  failures: [{ kind: power, scope: { node: a-apps-0 }, at: 2m }]
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst }]

arguments: app.yaml
calculation: >
  Three replicas are spread over zones, and have a readiness probe, a preStop sleep and a budget that allows one
  eviction. Every failure leaves two, and drains and rollouts fail no request.
exitCode: 0
label: PASS
figures:
  findings: []

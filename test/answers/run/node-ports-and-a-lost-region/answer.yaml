arguments: scenario.yaml --try-fixes
calculation: >
  Nothing removes the two dead nodes of zone a from the clients' addresses, so a third of the requests fail for good. A load
  balancer with health checks ends that. The loss of the region leaves no node, so no entry point helps there, and no PASS exists.
exitCode: 1
label: FAIL
figures:
  answer.objectives[0].worst.failure: zone
  answer.recovery.failures[failure=zone].rto.censored: true
  written[name=fixed.yaml].documents[0].spec.network.entryPoints[name=ports].kind: loadBalancer
absent:
  - written[name=fixes.patch]

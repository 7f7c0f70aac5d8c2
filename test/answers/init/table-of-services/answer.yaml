arguments: services.csv
calculation: >
  At its maximum, web requests 12 CPUs, and db 3 x 2 more. Any two zones must hold those 18, so they need 5 nodes of 4
  CPUs, and each zone gets 3. Only web has no caller, so only web gets requests from users.
exitCode: 0
figures:
  written[name=scenario.yaml].documents[0].spec.topology.regions[0].zones.length: 3
  written[name=scenario.yaml].documents[0].spec.topology.regions[0].zones[*].nodePools[0].count: 3
  written[name=scenario.yaml].documents[0].spec.workload.calls[*].from: deployment/default/web
  written[name=services.yaml].documents[kind=HorizontalPodAutoscaler].spec.minReplicas: 6
  written[name=services.yaml].documents[kind=HorizontalPodAutoscaler].spec.maxReplicas: 12
  written[name=services.yaml].documents[kind=StatefulSet].spec.replicas: 3

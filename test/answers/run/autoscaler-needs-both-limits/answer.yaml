arguments: scenario.yaml --try-fixes
calculation: >
  The peak has 180/s x 20 ms = 3.6 cores of work, which takes at least 8 pods of half a core. A new pod needs a minute, in which
  far more than 1 % of all requests would fail. So the minimum must rise to 8, and the maximum with it.
exitCode: 1
label: FAIL
figures:
  written[name=fixed.yaml].documents[0].spec.workload.objects[kind=HorizontalPodAutoscaler].spec.minReplicas: { from: 8, to: 9 }

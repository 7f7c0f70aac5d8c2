arguments: scenario.yaml
calculation: >
  A node holds one pod of 6 CPUs. Four nodes are left for five pods, so the autoscaler adds one after the eviction.
  Requests recover at NotReady, after 40 s to 56 s, but only if four pods can carry the load of five. Without a load
  model, that is an assumption, because more than half of the capacity is left.
exitCode: 0
label: PASS
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 56 }
  answer.assumptions[field=workload.load].text: pods are less than 80 % busy
  answer.recovery.failures[0].capacity.pendingPods: 0

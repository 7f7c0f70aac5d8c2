arguments: scenario.yaml
calculation: >
  A node holds one pod of 6 CPUs. Four nodes are left for five pods, so the autoscaler adds one after the eviction.
  Requests recover at NotReady, after 40 s to 56 s, but only if four pods can carry the load of five. The scenario has
  no load model that could show this.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[0].rto.value: { from: 40, to: 56 }
  answer.judgement.reasons[0].name: unlimitedPods
  answer.recovery.failures[0].capacity.pendingPods: 0

arguments: scenario.yaml --each-failure --try-fixes
calculation: >
  The only node has 2 CPUs, and holds one pod of 1.5. A replacement would come after 340 s at the earliest, so the
  objective of 70 s needs a second pod, which needs a second node for 730 a month. Requests then fail for 40 s to 55 s,
  until NotReady. One pod serves them all, so no third node is needed for the replacement.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: PASS
  answer.improvements.solution.price: 730
  answer.improvements.helpful[0].cost.nodes: 1
  answer.improvements.helpful[0].cost.pods: 1
  answer.improvements.helpful[0].cost.cpuCores: 1.5
  answer.improvements.helpful[0].better[measure=rto].after.value: { from: 40, to: 56 }

arguments: scenario.yaml --try-fixes
calculation: >
  The pod is never evicted, so it returns only with its node, after 20m. Without that toleration, it would be replaced after
  40 s to 55 s and the default of 300 s, which misses 5m too. With 30 s, it is back after 70 s to 100 s. It must keep its
  toleration of the taint of its nodes.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: PASS
  answer.improvements.editedFields: { contains: tolerations }

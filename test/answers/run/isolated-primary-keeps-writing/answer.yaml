arguments: scenario.yaml
calculation: >
  The isolated primary fails its liveness probe after about 30 s. Its open sessions can then commit for
  smartShutdownTimeout, which is 180 s. The new primary has none of these 210 s of writes, and the objective is 60 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rpo.value: { from: 200, to: 220 }

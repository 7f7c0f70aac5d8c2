arguments: scenario.yaml
calculation: >
  The pod is replaced about 350 s after the failure, but the run ends after 180 s. The RTO is unknown, and an unknown
  value does not meet the objective of 420 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.censored: true
  answer.recovery.failures[0].rto.value: 180
  objectives[0].met: false

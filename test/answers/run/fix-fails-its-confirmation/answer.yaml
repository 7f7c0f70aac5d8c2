arguments: scenario.yaml --try-fixes
calculation: >
  A pod in a gets requests until NotReady, which takes at least 40 s, and the provider sets that timer. The objective is
  10 s, so it is met only while a has no pod. Two pods in different centres avoid a in one of three placements. The
  scenario's own seed gives that placement, which must not count as a fix.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.isConfirmed: false
  answer.improvements.solution.meetsObjectives: false
  answer.improvements.obstacles[0]: { contains: node-monitor-grace-period }
absent:
  - answer.improvements.helpful[*].edits[file=scenario.yaml]

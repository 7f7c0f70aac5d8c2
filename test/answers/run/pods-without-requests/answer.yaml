arguments: scenario.yaml
calculation: >
  The 16 pods request nothing, so 8 go to each node and the autoscaler adds none. They use 8 × 1500Mi of a node with
  8Gi, which holds 5. The other 3 pods of each node are OOM-killed again and again.
exitCode: 0
label: WARN
figures:
  answer.diagnoses[0].state: restarts
  answer.diagnoses[0].cause: shortage
  answer.diagnoses[0].warns: true
  answer.verdict.text: { contains: 6 pods }

arguments: scenario.yaml
calculation: >
  With maxUnavailable: 1 and no surge, the rollout would free a host port for each new pod. But the pod of the lost
  node is already unavailable, so no old pod may go. Here the failure gets the blame.
exitCode: 0
label: WARN
figures:
  answer.diagnoses[state=rollOut].failures: [power-node-a-w-2]
  answer.diagnoses[state=rollOut].alsoWithoutFailures: false

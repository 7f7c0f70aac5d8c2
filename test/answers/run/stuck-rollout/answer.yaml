arguments: scenario.yaml
calculation: >
  maxUnavailable is 25 % of 3, rounded down to 0, so a new pod must start first. Its host port is in use on every
  node. The rollout would also be stuck without the lost node, which must not get the blame.
exitCode: 0
label: WARN
figures:
  answer.diagnoses[state=rollOut].cause: zeroMaxUnavailable
  answer.diagnoses[state=rollOut].alsoWithoutFailures: true

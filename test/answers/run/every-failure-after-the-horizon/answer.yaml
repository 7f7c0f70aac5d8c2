arguments: scenario.yaml --no-challenge
calculation: >
  The run ends after 4m, and both failures would come at 9m. No objective is tested, so none passes.
  An RTO objective that no run measures counts as missed.
exitCode: 1
label: FAIL
absent:
  - answer.objectives[status=pass]

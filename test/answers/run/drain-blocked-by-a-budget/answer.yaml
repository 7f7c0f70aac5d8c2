arguments: scenario.yaml
calculation: >
  One replica with minAvailable: 1 allows no eviction. The drain never finishes, and the pod keeps running.
exitCode: 0
figures:
  answer.verdict.text: { contains: never finished }
  summary[metric=podsPendingAtEnd].mean: 0

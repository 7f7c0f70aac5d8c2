arguments: scenario.yaml --survive anyNode --no-simulate
calculation: >
  The pods of web fill 6 nodes. The quota admits one of the three Jobs, which needs another, and one more node is
  lost. That is 8 nodes at 0.4.
exitCode: 0
label: WARN
figures:
  plan.search.cost: { from: 3.19, to: 3.21 }

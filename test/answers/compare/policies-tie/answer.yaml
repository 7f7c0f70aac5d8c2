arguments: scenario.yaml --policy default --policy WorstFit
calculation: >
  The spread constraint gives each zone one pod under both policies. A third of the requests fail for about 50 s of
  660 s, which leaves 97.5 %. Neither policy is better.
exitCode: 0
label: PASS
figures:
  answer.choice.chosen: [default, WorstFit]
  answer.choice.figures[*].successRate: { from: 0.97, to: 0.98 }

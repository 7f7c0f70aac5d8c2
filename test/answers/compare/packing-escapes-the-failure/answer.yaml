arguments: scenario.yaml --policy default --policy FirstFit
calculation: >
  FirstFit puts all pods on a node of zone a, so the loss of c fails no request. But the loss of a would stop web for
  about 6m. With the default policy, any zone costs about 50 s, so it wins despite its lower success rate.
exitCode: 0
figures:
  answer.choice.chosen: [default]
  answer.choice.figures[policy=FirstFit].slowest.rto.value: { from: 340, to: 375 }
  answer.choice.figures[policy=FirstFit].successRate: 1

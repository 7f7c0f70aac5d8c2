arguments: scenario.yaml --policy default --policy BestFit --primary nodesUsedAtEnd
calculation: >
  Six pods of 1 CPU fit on one node of 8, where BestFit puts them. The default policy gives each of the six nodes one.
exitCode: 0
figures:
  answer.choice.chosen: [BestFit]
  answer.rankings[0].rows[name=BestFit].mean: 1
  answer.rankings[0].rows[name=default].mean: 6

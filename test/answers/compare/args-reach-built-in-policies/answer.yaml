arguments: scenario.yaml --primary nodesUsedAtEnd
calculation: >
  Eight pods of 1 CPU fit on one of the four nodes. MostAllocated puts them there. TargetLoadPacking spreads them over
  all nodes if any pod exceeds its target of 1 %, and packs them if the target is 100 %.
exitCode: 0
label: WARN
figures:
  answer.rankings[0].rows[name=low].mean: 4
  answer.rankings[0].rows[name=high].mean: { from: 1, to: 3 }
  answer.rankings[0].rows[name=NodeResourcesFit].mean: 1

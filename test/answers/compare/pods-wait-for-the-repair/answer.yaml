arguments: scenario.yaml --policy default --policy BestFit --no-challenge
calculation: >
  The third pod of web is Pending until zone c returns, under both policies, so its wait ranks neither. default spreads nine pods
  over all six nodes. BestFit needs one node in each zone for web, and these three have free capacity for api.
exitCode: 0
figures:
  answer.rankings[0].metric: nodesUsedBeforeFailure
  answer.choice.chosen: [BestFit]

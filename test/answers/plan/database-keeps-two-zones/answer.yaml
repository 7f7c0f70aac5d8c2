arguments: scenario.yaml --survive anyZone
calculation: >
  web fills one app node, and the three members of pg fit on one data node. To survive any centre, each kind is needed
  in two: 2 x 1 + 2 x 4 = 10 an hour. The members only prefer to spread, so an upgrade can leave all in one centre.
exitCode: 0
label: WARN
figures:
  plan.search.cost: 10
  placements.risks[0].of: statefulset/default/pg
  placements.risks[0].count: 3

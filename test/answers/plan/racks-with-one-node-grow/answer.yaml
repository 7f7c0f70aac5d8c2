arguments: scenario.yaml --survive anyNode --no-challenge
calculation: >
  Ten pods of 2 CPUs need five nodes, and a sixth for the loss of a node. Each of the three racks then has two nodes, so the loss of a node
  has not tested the objective for the loss of a rack.
exitCode: 0
label: WARN
figures:
  plan.search.cost: 6

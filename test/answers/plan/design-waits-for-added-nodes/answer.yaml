arguments: scenario.yaml --layouts --no-challenge
calculation: >
  Six pods of web and one of pg need 7 CPUs, so two nodes in each site. In far, one stands by for the replica of pg, and
  a runbook adds the other within 15m. Three nodes and three control plane machines cost (3 + 3 x 0.1) x 730 = 2,409 a
  month. Requests succeed again on the standing node, but the plan requires all pods, so its RTO includes the 15m and it
  must say so.
exitCode: 0
label: WARN
figures:
  chosen.addsNodes: true
  chosen.pricePerMonth: 2409
  chosen.homeLostSeconds: { from: 900, to: 1500 }
  changes[2]: { contains: RTO }

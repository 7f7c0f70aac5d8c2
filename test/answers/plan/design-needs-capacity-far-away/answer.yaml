arguments: scenario.yaml --layouts
calculation: >
  Without the city, far must hold 5 pods of 2 CPUs, which takes 3 nodes of 4. Today's single node cannot carry 300 x 20
  ms = 6 cores. Six nodes at 0.4 and three control plane machines at 0.1 cost 2.7 x 730 = 1,971 a month. The runbook
  takes 3m and 1m to fence, and the users move within 2m more.
exitCode: 0
label: PASS
figures:
  chosen.layout: stretched
  chosen.pricePerMonth: 1971
  chosen.homeLostSeconds: { from: 240, to: 360 }
  designs[layout=today].result: failed

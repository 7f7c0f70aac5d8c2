arguments: scenario.yaml --layouts
calculation: >
  portal and one member of pg fit on one node, so a node in the city and one in far are the least that survives either.
  With three control plane machines, that is (2 x 0.5 + 3 x 0.2) x 730 = 1,168 a month. Without the city,
  people take 4m to decide and 1m for etcd, and at most 5m more pass until users are served.
exitCode: 0
label: WARN
figures:
  chosen.layout: stretched
  chosen.pricePerMonth: 1168
  chosen.homeLostSeconds: { from: 300, to: 600 }

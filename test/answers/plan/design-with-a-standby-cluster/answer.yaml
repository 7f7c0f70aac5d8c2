arguments: scenario.yaml --layouts
calculation: >
  A stretched cluster has etcd's majority in a. It needs 5m to decide, 1m to fence and 5m to restore etcd, and the pod
  is replaced about 6m later, far beyond the objective of 3m. It costs (2 + 3 x 0.1) x 730 = 1,679 a month. A hot standby
  needs only DNS: three checks of 10 s and a TTL of 30 s. With its own control plane, it costs (2 + 6 x 0.1) x 730 = 1,898.
  Five etcd members would only cost more, so that design needs no simulation.
exitCode: 0
label: PASS
figures:
  chosen.layout: hotStandby
  chosen.pricePerMonth: 1898
  chosen.homeLostSeconds: { from: 50, to: 70 }
  designs[layout=stretched].result: failed
  objectives[0].looser.pricePerMonth: 1679
  objectives[0].looser.value: { from: 1000, to: 1100 }

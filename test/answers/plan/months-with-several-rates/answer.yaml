arguments: scenario.yaml --survive anyZone --growth 25% --growth-of shop=50% shop/web=0% --months 1 --no-simulate
calculation: >
  The most specific rate applies. web keeps its 2 pods of 4 CPUs, cart grows from 2 to 3 pods although that exceeds
  the quota, and wiki from 4 to 5. The pod of db grows from 1 to 1.5 CPUs. operator gets no quarter of a pod, and dns
  and the bare pod do not grow. That is 15 pods, with 8 + 1.5 + 11 x 0.1 = 10.6 CPUs.
exitCode: 0
label: WARN
figures:
  byMonth.months[month=1].pods: 15
  byMonth.months[month=1].requested: 10600
  byMonth.projection.exceptions.larger: [shop/db]
  byMonth.projection.exceptions.withoutGrowth: [kube-system/dns]
  byMonth.projection.exceptions.roundedAway: [tools/operator]
  byMonth.projection.exceptions.unmanaged: [default/lone]
  byMonth.projection.exceptions.quotas: [shop/team]

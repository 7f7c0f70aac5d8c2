arguments: ../../common/pool-drain.yaml
calculation: >
  The budget lets one pod go at a time. Each sleeps for 25 s before it stops, and the load balancer needs 20 s to drop
  it. No request fails.
exitCode: 0
label: PASS
figures:
  objectives[0].value: 1

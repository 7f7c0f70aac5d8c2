arguments: zone-outage.yaml
calculation: >
  The input is that of docs/tutorial.md. The zone is NotReady 40 s to 55 s after the failure. The only pod of the cart
  tolerates that for 300 s, and its replacement starts within 25 s: 340 s to 380 s. The objective is 90 s.
exitCode: 1
label: FAIL
figures:
  answer.recovery.failures[0].rto.value: { from: 340, to: 380 }
  answer.worstRun.service: shop/frontend
  answer.causes[0].roots: { contains: oneReplica }
# The evicted pods ended with the power of their zone, so no preStop sleep would help when it returns.
absent:
  - answer.causes[kind=exitedEarly]

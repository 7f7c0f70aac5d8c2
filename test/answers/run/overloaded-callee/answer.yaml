arguments: scenario.yaml
calculation: >
  Each of 500 requests a second needs 20 ms of stock, or 10 cores before any retry. Its pods have 8, so at least a
  fifth of the requests fail, although nothing is lost. The cause is in stock, and not in front.
exitCode: 0
figures:
  answer.causes[0].kind: overloaded
  answer.causes[0].objects: { contains: deployment/shop/stock }
  answer.services[name=shop/front].successRate.worst.value: { from: 0, to: 0.8 }

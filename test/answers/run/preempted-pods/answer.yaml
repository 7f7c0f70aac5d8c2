arguments: scenario.yaml
calculation: >
  The nodes are full, so the pods of higher priority preempt four pods of ingest, whose replacements fit nowhere. The
  rest has 8 cores for 16 of work. There is no objective, but Pending pods are a reason to warn.
exitCode: 0
label: WARN
figures:
  answer.causes[0].kind: preempted
  answer.judgement.reasons[kind=badState].kind: badState
  summary[metric=podsPendingAtEnd].mean: 4

arguments: centre-lost.yaml node-lost.yaml
calculation: >
  Each layout recovers within 10m from its own failure. No failure is in both files, so neither can be chosen.
exitCode: 0
label: WARN
figures:
  answer.judgement.reasons[*].kind: doubtfulChoice
  answer.choice.passes: false

arguments: two.yaml three.yaml --objectives
calculation: >
  Even if a zone has every pod, they are replaced within 55 s, 300 s and a start, which is less than 9m. But the files lose
  two zones in one run, and a comparison tries each loss alone, so it has no PASS.
exitCode: 0
label: MET
figures:
  answer.verdict.status: pass
  answer.verdict.challenged: false

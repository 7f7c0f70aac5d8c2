arguments: scenario.yaml --policy default --policy BestFit
calculation: >
  BestFit loses both pods with one of the centres, and all requests fail for about 350 s of the 660 s that are measured. Its success
  rate is therefore about 47 %, although the challenge makes the loss of the other centre just as slow. With the default policy, at
  most 75 % fail for 60 s. The miss is in the scenario's own run, and the run of the challenge is counted apart.
exitCode: 1
label: FAIL
figures:
  answer.choice.recommended: [default]
  answer.choice.figures[policy=BestFit].successRate: { from: 0.44, to: 0.5 }
  answer.choice.figures[policy=default].successRate: { from: 0.93, to: 0.95 }
  answer.policyTable.rows[policy=BestFit].runs: 2
  answer.policyTable.rows[policy=BestFit].sampledRuns: 1
  answer.policyTable.rows[policy=BestFit].faultRuns.count: 1
  answer.policyTable.rows[policy=BestFit].faultRuns.runs: 1

arguments: scenario.yaml --no-challenge
calculation: >
  The run ends after 4m, and the site would be lost at 9m. That failure is therefore not survived, but untested.
exitCode: 0
label: WARN
figures:
  answer.recovery.failures[failure=metro-lost].didNotOccur: true
  answer.recovery.failures[failure=metro-lost].rto: null
  answer.recovery.failures[failure=metro-lost].rpo: null
  answer.recovery.failures[failure=metro-lost].result: warn

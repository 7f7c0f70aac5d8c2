arguments: scenario.yaml --pool a/large --min 1 --max 4
calculation: >
  Zone a has only the pool apps. The message lists the pools that exist.
exitCode: 2
error: 'a/apps, b/apps, c/apps'

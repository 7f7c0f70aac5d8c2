arguments: scenario.yaml
calculation: >
  A Job starts every minute and runs for 45m. web leaves 9 of the 12 CPUs, which 18 Jobs of 0.5 CPUs fill. The rollout
  at 30m then has no node for its new pod. The cause is the CronJob, and not web.
exitCode: 0
label: WARN
figures:
  answer.diagnoses[state=rollOut].setting: concurrencyPolicy
  answer.diagnoses[state=rollOut].reason: { contains: 18 Jobs }

arguments: ../overlapping-jobs/scenario.yaml --warm-up 0s
calculation: >
  Without a warm-up, requests also fail while the first pods start. The stuck rollout lasts, so the verdict begins with
  it.
exitCode: 0
label: WARN
figures:
  answer.verdict.headline: { contains: progressDeadlineSeconds }
  answer.verdict.text: { contains: requests }

arguments: scenario.yaml --try-fixes
calculation: >
  Each workload has one pod, in a. Only a second replica meets the objective of 75 s on every seed, and the name of the
  scheduler speaks against that. The patch therefore scales only web. The scheduler gets a toleration of 30 s, which
  gives 40 s to 55 s until NotReady, 30 s, and a start with a probe of up to 15 s.
exitCode: 1
label: FAIL
figures:
  answer.improvements.solution.label: FAIL
  answer.improvements.solution.changes.length: 2
  answer.improvements.solution.changes[0].edits[*].object: Deployment web
  answer.improvements.solution.changes[1].edits[*].path: [spec, template, spec, tolerations]
  answer.improvements.solution.changes[1].edits[*].to[*].tolerationSeconds: 30
  answer.improvements.solution.changes[1].questions.length: 1
  answer.improvements.solution.remaining[0]: { contains: scheduler }
  answer.improvements.unsafe.label: PASS
  answer.improvements.unsafe.changes[*].edits[*].object: Deployment scheduler
  answer.improvements.unsafe.changes[*].edits[path=spec,replicas].to: 2
  written[name=fixed.yaml].documents[0].spec.workload.objects[metadata.name=web].spec.replicas: 2
  written[name=fixed.yaml].documents[0].spec.workload.objects[metadata.name=scheduler].spec.replicas: 1

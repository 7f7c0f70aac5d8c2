- id: seatrial-check
  name: seatrial check
  description: Fails if the commit adds a weakness that would take a Kubernetes Service down.
  language: node
  entry: seatrial check --no-fixes
  args: [--base=HEAD]
  # A finding depends on several files, so the hook checks the repository once instead of each changed file.
  pass_filenames: false
  files: \.(ya?ml|json|tpl|tgz|lock|env)$
  stages: [pre-commit, manual]
  minimum_pre_commit_version: "3.2.0"

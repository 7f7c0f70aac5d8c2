arguments: --snapshot ../gated-pods/cluster/node.yaml
calculation: >
  The snapshot has a node and no pod.
exitCode: 0
figures:
  explanations: []

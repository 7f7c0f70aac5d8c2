arguments: --snapshot cluster.yaml
calculation: >
  Node general has 4000m − 2700m = 1300m free. That is enough for small, and 200m too little for web until a pod
  leaves. train selects the other node, and does not tolerate its taint.
exitCode: 0
figures:
  explanations.length: 3
  explanations[pod=default/small].verdict.best: [general]
  explanations[pod=default/web].verdict.kind: untilPodLeaves
  explanations[pod=default/web].nodes[node=general].shortages[0].by: 200m
  explanations[pod=default/train].verdict.kind: forever
  explanations[pod=default/train].nodes[node=gpu].plugin: TaintToleration

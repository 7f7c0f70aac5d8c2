# Question: which container network loses the fewest requests when the link between two centres is down?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: container-networks-compared }
spec:
  base: scenario.yaml
  vary:
    spec.network.container.plugin: [calico, flannel, canal, weave, cilium, kube-router]
  primary: { metric: availability, of: service/shop/web }
  also: [{ metric: rto, of: deployment/shop/web }]
  replications: 10

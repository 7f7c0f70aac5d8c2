arguments: app.yaml --sites city=a,b --sites remote=far
calculation: >
  The city has the centres a and b, and each gets one of etcd's three members, as does far. Without the city, far must
  hold 6 pods of 1 CPU, which takes 2 nodes of 4. It then has one member of three, so a runbook must restore etcd from it.
exitCode: 0
figures:
  written[name=scenario.yaml].documents[0].spec.topology.sites[name=city].centres.length: 2
  written[name=scenario.yaml].documents[0].spec.topology.sites[name=remote].centres[name=far].nodePools[0].count: 2
  written[name=scenario.yaml].documents[0].spec.controlPlane.etcd.members.a: 1
  written[name=scenario.yaml].documents[0].spec.controlPlane.etcd.members.b: 1
  written[name=scenario.yaml].documents[0].spec.controlPlane.etcd.members.far: 1
  written[name=scenario.yaml].documents[0].spec.actors[*].do[*].forceNewCluster: etcd-far-0

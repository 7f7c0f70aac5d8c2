arguments: services.csv --sites city=a,b --sites remote=far
calculation: >
  In the study, each centre has one of the three replicas, so the nearest one confirms a write in another centre. The
  standby's first cluster has two in one centre, so two must confirm to reach the other. A spare one makes four. With a
  cluster in each centre, b confirms and far is spare. Two of three clusters are left after the loss of one, so each runs
  half of the pods. But far must run all, because it is alone without the city.
exitCode: 0
figures:
  written[name=scenario.yaml].documents[0].spec.applications.rules[0].replication.mode: sync
  written[name=standby.yaml].documents[0].spec.applications.rules[0].replication.mode: sync
  written[name=standby.yaml].documents[0].spec.workload.overrides[0].replicas: 4
  written[name=standby.yaml].documents[0].spec.applications.rules[0].replication.replicas: 2
  written[name=standby.yaml].documents[0].spec.data[0].acrossClusters.mode: async
  written[name=standby.yaml].documents[0].spec.clusters[name=remote].replicas: 25%
  written[name=cluster-per-centre.yaml].documents[0].spec.data[0].acrossClusters.mode: sync
  written[name=cluster-per-centre.yaml].documents[0].spec.clusters[name=b].replicas: 50%
absent:
  - written[name=standby.yaml].documents[0].spec.topology
  - written[name=cluster-per-centre.yaml].documents[0].spec.clusters[name=far].replicas

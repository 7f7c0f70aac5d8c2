# Question: which heartbeat interval and election timeout suit etcd over a WAN?
#
# Short timers detect a dead leader sooner, but also depose healthy leaders. Three regions are 15, 40 or 100
# ms apart one way, with jitter of half that delay and some packet loss. The leader is killed every 25 s and
# restarted 8 s later. The report shows the time without writes and the number of unnecessary elections for
# each pair of timers and link. etcd recommends a heartbeat of about one round trip and an election timeout
# of at least ten, which gives 30ms/300ms, 100ms/1s and 300ms/3s for these links. With 10ms/100ms no leader
# can be elected over the 100 ms link.
apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata:
  name: etcd-wan-timers
spec:
  question: Which heartbeat interval and election timeout suit etcd over a WAN?
  seed: "wan"
  replications: 4
  warmUp: 15s
  horizon: 115s
  rankBy: timers

  network:
    centres: [east, west, south]
  members: { east: 1, west: 1, south: 1 }

  clients:
    - { name: writer, centre: east, every: 400ms, timeout: 1s }

  events:
    - { name: crash, kind: crash, scope: { leader: true }, every: 25s, start: 20s, spread: 3s, for: 8s }

  # Longer than the client's interval and the slowest write together.
  metrics: { outageGap: 1s }

  vary:
    line:
      15ms: { spec.network.betweenCentres.oneWay: 15ms, spec.network.betweenCentres.jitter: 8ms }
      40ms: { spec.network.betweenCentres.oneWay: 40ms, spec.network.betweenCentres.jitter: 20ms }
      100ms: { spec.network.betweenCentres.oneWay: 100ms, spec.network.betweenCentres.jitter: 50ms }
    spec.network.betweenCentres.loss: [0.1%, 1%]
    timers:
      10ms/100ms: { spec.etcd.heartbeatInterval: 10ms, spec.etcd.electionTimeout: 100ms }
      30ms/300ms: { spec.etcd.heartbeatInterval: 30ms, spec.etcd.electionTimeout: 300ms }
      100ms/1s: { spec.etcd.heartbeatInterval: 100ms, spec.etcd.electionTimeout: 1s }
      300ms/3s: { spec.etcd.heartbeatInterval: 300ms, spec.etcd.electionTimeout: 3s }

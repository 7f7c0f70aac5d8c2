/**
 * The kinds of simulation event in a cluster. An event carries two numbers, called its subject and its
 * detail. The comment on each kind says what they mean. A number that is not mentioned is 0.
 *
 * Events cannot be cancelled. Instead, many carry a generation number, which the owner of the timer
 * increments to invalidate its pending events. The handler then ignores an event with an outdated generation.
 * A slot is an index into a table of pending work.
 */

export const EVENT_NAMES = [
  // API servers and watches
  /**
   * A client's rate limiter lets a request go out. The event's detail is its index in the table of pending
   * requests.
   */
  "api-send",
  /**
   * An API server has handled a request and passes it on to etcd. The event's detail is its index in the
   * table of pending requests.
   */
  "api-propose",
  /**
   * A client receives the outcome of a request. The event's detail is its index in the table of pending
   * requests.
   */
  "api-result",
  "api-sweep",
  /**
   * An API server has finished starting. The event's subject is the server, and its detail is the timer's
   * generation.
   */
  "api-started",
  /**
   * A paused API server has not answered an HTTP/2 ping in time. The event's subject is the server, and its
   * detail is the number of times that the server has been paused.
   */
  "api-ping-timeout",
  /** Checks whether an API server is still overloaded. The event's subject is the server. */
  "api-overload-check",
  /**
   * An API server's etcd client reconnects. The event's subject is the server, and its detail is the resource
   * type that the client serves (etcd-clients.ts).
   */
  "api-dial",
  /** The clients in a centre fail over to another API server. The event's subject is the centre. */
  "api-attach",
  /**
   * The event's subject is the watching component, and its detail identifies the interruption of the watch
   * that now ends.
   */
  "watch-resumed",
  /**
   * Delivers watch events. The event's subject is a centre, and its detail is the last revision to deliver to
   * the watchers there.
   */
  "watch-deliver",
  /**
   * An etcd member may have been without a leader for so long that requests to it fail. The event's subject
   * is the member.
   */
  "etcd-no-leader",
  // Leader election
  /**
   * A controller manager tries to acquire or renew its lease. The event's subject is the candidate's index,
   * and its detail is the timer's generation.
   */
  "controller-elector-tick",
  /**
   * A controller manager process restarts. The event's subject is the candidate's index, and its detail is
   * the timer's generation.
   */
  "controller-elector-restart",
  /**
   * A scheduler tries to acquire or renew its lease. The event's subject is the candidate's index, and its
   * detail is the timer's generation.
   */
  "scheduler-elector-tick",
  /**
   * A scheduler process restarts. The event's subject is the candidate's index, and its detail is the timer's
   * generation.
   */
  "scheduler-elector-restart",
  // Scheduler
  /** A scheduling cycle begins. The event's detail is the timer's generation. */
  "scheduler-cycle",
  /** A scheduling cycle ends. The event's detail is the timer's generation. */
  "scheduler-decided",
  /**
   * The event's subject says what to flush: the back-off queues (0), the unschedulable pool (1) or the pods
   * whose wait at Permit has timed out (2). Its detail is the timer's generation.
   */
  "scheduler-flush",
  // Kubelets
  /**
   * A stage of a pod's start-up or restart ends. The event's subject is the pod, and its detail is the
   * timer's generation.
   */
  "kubelet-stage",
  /**
   * A terminating pod's containers have exited. The event's subject is the pod, and its detail is the timer's
   * generation.
   */
  "kubelet-terminated",
  /**
   * A kubelet posts its node's status. The event's subject is the node, and its detail is the timer's
   * generation.
   */
  "kubelet-status",
  /** A kubelet starts. The event's subject is the node, and its detail is the timer's generation. */
  "kubelet-boot",
  /**
   * A phase of a graceful node shutdown ends. The event's subject is the node, and its detail is the timer's
   * generation.
   */
  "kubelet-shutdown",
  /**
   * A kubelet compares its status of a pod with the API. The event's subject is the pod, and its detail is
   * the node.
   */
  "kubelet-compare",
  /**
   * A pod's application starts to respond. The event's subject is the pod, and its detail is the timer's
   * generation.
   */
  "pod-listening",
  /** The proxy of a mesh exits before the application of its terminating pod. */
  "proxy-exited",
  /** The application of a terminating pod closes its port before it exits. */
  "pod-closed",
  /**
   * A pod's containers finish their work and exit. The event's subject is the pod, and its detail is the
   * timer's generation.
   */
  "pod-completed",
  // Controller manager
  /**
   * The node lifecycle controller begins to check the nodes. The event's detail is the timer's generation.
   */
  "monitor-pass",
  /**
   * Retries setting a node's Ready condition to Unknown. The event's subject is the node, and its detail is
   * the timer's generation.
   */
  "monitor-mark",
  /**
   * The node lifecycle controller has finished scanning the nodes. The event's detail is the timer's
   * generation.
   */
  "monitor-pass-end",
  /** The worker that applies NoExecute taints wakes up. The event's detail is the timer's generation. */
  "eviction-worker",
  /**
   * A node with outdated taints is due to report its status. The event's subject is the node, and its detail
   * is the timer's generation.
   */
  "node-reported",
  /**
   * Retries a patch of a node's taints. The event's subject is the generation of the `TaintPatcher`, and its
   * detail is the handle of the pending patch.
   */
  "taint-retry",
  /**
   * A pod's taint-based eviction is due or is retried. The event's subject is the pod, and its detail is the
   * sequence number of the eviction.
   */
  "toleration-end",
  /** The pod garbage collector runs. The event's detail is the timer's generation. */
  "pod-gc",
  /**
   * The event's subject is the work queue. Its detail packs the queue's generation (epoch) and the key of an
   * object as epoch × 2³² + key.
   */
  "controller-sync",
  /**
   * The event's subject is the work queue. Its detail packs the queue's generation (epoch) and the key of an
   * object as epoch × 2³² + key.
   */
  "controller-timer",
  /** An attach or detach operation finishes. The event's subject is the volume. */
  "volume-moved",
  /** A force detach may be due. The event's subject is the volume. */
  "volume-check",
  /**
   * A node reports that a volume is unmounted. The event's subject is the volume, and its detail is the pod
   * that used it.
   */
  "volume-unmounted",
  /** The controller of a storage system looks at a terminating pod again. The event's subject is the pod. */
  "storage-resync",
  /** The state of the NFS servers of ReadWriteMany volumes may have changed. */
  "share-managers",
  // Services and users
  /** A kube-proxy sync begins or ends. The event's subject is the centre. */
  "proxy-sync",
  /**
   * The event's subject is the home centre of the users who fail over, and its detail is the timer's
   * generation.
   */
  "entry-failover",
  /** The causes of failing requests are determined, once for all the changes of an instant. */
  "diagnose-requests",
  "entry-point-view",
  /** A DNS entry point updates its state. The event's subject is the index of the entry point. */
  "entry-point-dns",
  /** A DNS entry point requests the Service that it checks. The subject is the same. */
  "entry-point-check",
  "route-view",
  /** The proxies of a mesh eject a pod, or use it again. */
  "mesh-view",
  /** An application's state may have changed. The event's subject is an index into `Model.applications`. */
  "application",
  /** The same for a store with `copies`. The subject is its index among those. */
  "centre-store",
  /** The same for a store outside the cluster. */
  "placed-store",
  /** The callers' cached address of an external service expires. The event's subject is its Service. */
  "external-address",
  /** A Service is created during the run. The event's subject is the Service. */
  "service-created",
  /** The event's subject packs the ids of a headless Service and a centre as service × 1000 + centre. */
  "headless-step",
  /**
   * The event's subject is a centre, and its detail is the time since which that centre has been unable to
   * reach a DNS server.
   */
  "names-expire",
  /** A probe that calls another Service is due. The event's subject identifies the probe. */
  "call-probe",
  /** The members that wait for their peers check whether they can become Ready. */
  "peer-wait",
  /** Clients give up keep-alive connections to a pod that has vanished. */
  "connections-expire",
  // Scripted by the scenario
  /**
   * The event's subject is the arrival stream. Its detail is twice the index of the pod in that stream, plus
   * 1 if this is a retry.
   */
  "arrival",
  /** The event's subject is an index into `Model.rollouts`. */
  "rollout",
  /** The event's subject is an index into `Model.actors`. */
  "actor",
  /** The event's detail is the index of the pending callback to run after the wait. */
  "operator-wait",
  /**
   * The event's subject is an index into `Model.failures`, and its detail counts the occurrences of that
   * failure.
   */
  "failure-begin",
  /**
   * The event's subject is an index into `Model.failures`, and its detail counts the occurrences of that
   * failure.
   */
  "failure-end",
  /** The links of a failure's centres return after their power. The event's subject is an index into `Model.failures`. */
  "links-return",
  /** The event's subject is the index of the path between two centres. */
  "link-restored",
  "route-change",
  // Load and autoscalers
  "load-step",
  "disk-pass",
  "metrics-scrape",
  /**
   * A HorizontalPodAutoscaler is evaluated. The event's subject is its index, and its detail is the timer's
   * generation.
   */
  "horizontal-pass",
  /**
   * A CronJob's next run is due. The event's subject is the CronJob's index, and its detail is the timer's
   * generation.
   */
  "cron-job",
  "node-autoscaler",
  /**
   * The cloud provider delivers a machine. The event's subject is the node, and its detail is the time at
   * which it was requested.
   */
  "node-delivered",
  /** The cloud controller checks the Node of a terminated instance. The event's subject is the node. */
  "instance-check",
  /** The node autoscaler continues to remove a node. The event's subject is the node. */
  "node-removal",
  "descheduler",
  /** Kueue runs its scheduling cycles. The event's subject says what comes first (kueue-controller.ts). */
  "kueue",
  /** A timer of a Job that Kueue manages may have ended. The event's subject is the Job. */
  "kueue-job",
  /** A call to the provider is repeated, or a wait for it ends. The event's subject is the slot of the callback. */
  "provider-timer",
] as const;

export type EventName = (typeof EVENT_NAMES)[number];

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
  /** The event's detail is the request's index in the table of pending API requests. */
  "api-send",
  /** The event's detail is the request's index in the table of pending API requests. */
  "api-propose",
  /** The event's detail is the request's index in the table of pending API requests. */
  "api-result",
  "api-sweep",
  /** The subject is the API server, and the detail is the timer's generation. */
  "api-started",
  /**
   * A paused API server has not answered an HTTP/2 ping in time. The event's subject is the server, and its
   * detail is the number of times that the server has been paused.
   */
  "api-ping-timeout",
  /** The subject is the API server. */
  "api-overload-check",
  /**
   * An API server's etcd client reconnects. The event's subject is the server, and its detail is the resource
   * type that the client serves (etcd-clients.ts).
   */
  "api-dial",
  /** The subject is the centre. */
  "api-attach",
  /**
   * The event's subject is the watching component, and its detail identifies the interruption of the watch
   * that now ends.
   */
  "watch-resumed",
  /** The subject is the centre, and the detail is the last revision to deliver to its watchers. */
  "watch-deliver",
  /** The subject is the etcd member. */
  "etcd-no-leader",
  // Leader election
  /** The subject is the candidate, and the detail is the timer's generation. */
  "controller-elector-tick",
  /** The subject is the candidate, and the detail is the timer's generation. */
  "controller-elector-restart",
  /** The subject is the candidate, and the detail is the timer's generation. */
  "scheduler-elector-tick",
  /** The subject is the candidate, and the detail is the timer's generation. */
  "scheduler-elector-restart",
  // Scheduler
  /** The detail is the timer's generation. */
  "scheduler-cycle",
  /** The detail is the timer's generation. */
  "scheduler-decided",
  /**
   * The event's subject says what to flush: the back-off queues (0), the unschedulable pool (1) or the pods
   * whose wait at Permit has timed out (2). Its detail is the timer's generation.
   */
  "scheduler-flush",
  // Kubelets
  /** The event's subject is the pod, and its detail is the timer generation of the kubelet's pod worker. */
  "kubelet-stage",
  /** The event's subject is the pod, and its detail is the timer generation of the kubelet's pod worker. */
  "kubelet-terminated",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-status",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-boot",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-shutdown",
  /** The subject is the pod, and the detail is the node. */
  "kubelet-compare",
  /** The event's subject is the pod, and its detail is the timer generation of the kubelet's pod worker. */
  "pod-listening",
  /** The event's subject is the pod, and its detail is the timer generation of the kubelet's pod worker. */
  "pod-completed",
  // Controller manager
  /** The detail is the timer's generation. */
  "monitor-pass",
  /** The subject is the node, and the detail is the generation of the controller. */
  "monitor-mark",
  /** The detail is the timer's generation. */
  "monitor-pass-end",
  /** The detail is the timer's generation. */
  "eviction-worker",
  /** The subject is the node, and the detail is the timer's generation. */
  "node-reported",
  /**
   * Retries a patch of a node's taints. The event's subject is the index of the pending patch, and its detail
   * is the generation of the `TaintPatcher`.
   */
  "taint-retry",
  /** The subject is the pod, and the detail is the sequence number of the eviction. */
  "toleration-end",
  /** The detail is the timer's generation. */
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
  /** The subject is the volume. */
  "volume-moved",
  /** The subject is the volume. */
  "volume-check",
  /** The subject is the volume, and the detail is the pod. */
  "volume-unmounted",
  // Services and users
  /** The subject is the centre. */
  "proxy-sync",
  /**
   * The event's subject is the home centre of the users who fail over, and its detail is the timer's
   * generation.
   */
  "entry-failover",
  "entry-point-view",
  /** The subject is the index of the entry point. */
  "entry-point-dns",
  "route-view",
  /** The subject is the service. */
  "service-created",
  /** The event's subject packs the ids of a headless Service and a centre as service × 1000 + centre. */
  "headless-step",
  /**
   * The event's subject is a centre, and its detail is the time since which that centre has been unable to
   * reach a DNS server.
   */
  "names-expire",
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
  /**
   * The event's subject identifies the link between two centres, as `from` × the number of centres + `to`.
   */
  "link-restored",
  // Load and autoscalers
  "load-step",
  "metrics-scrape",
  /** The subject is the index of the autoscaler, and the detail is the generation of the controller. */
  "horizontal-pass",
  /** The subject is the index of the CronJob, and the detail is the generation of the controller. */
  "cron-job",
  "node-autoscaler",
  /** The subject is the node, and the detail is the time at which it was requested. */
  "node-delivered",
  /** The subject is the node. */
  "node-removal",
  "descheduler",
] as const;

export type EventName = (typeof EVENT_NAMES)[number];

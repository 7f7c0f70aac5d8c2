/**
 * The kinds of event of a cluster. An event carries two numbers, its subject and its detail. Each comment
 * says what they mean; a number that is not mentioned is 0.
 *
 * Events cannot be cancelled. Instead they carry a generation, and a handler ignores an event whose generation is older
 * than that of its subject (or of its component, if the subject is 0). A slot is an index into a table of pending work.
 */

export const EVENT_NAMES = [
  // API servers and watches
  /** The detail is the slot of a request. */
  "api-send",
  /** The detail is the slot of a request. */
  "api-propose",
  /** The detail is the slot of a request. */
  "api-result",
  "api-sweep",
  /** The subject is the API server, and the detail is the timer's generation. */
  "api-started",
  /** The subject is the API server, and the detail is the sequence number of its pause. */
  "api-ping-timeout",
  /** The subject is the API server. */
  "api-overload-check",
  /** The subject is the API server, and the detail is the kind of object (etcd-clients.ts). */
  "api-dial",
  /** The subject is the centre. */
  "api-attach",
  /** The subject is the component, and the detail is the sequence number of its broken watch. */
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
  /** The subject is the queue to flush (0 or 1), and the detail is the timer's generation. */
  "scheduler-flush",
  // Kubelets
  /** The subject is the pod, and the detail is the generation of its worker. */
  "kubelet-stage",
  /** The subject is the pod, and the detail is the generation of its worker. */
  "kubelet-terminated",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-status",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-boot",
  /** The subject is the node, and the detail is the timer's generation. */
  "kubelet-shutdown",
  /** The subject is the pod, and the detail is the node. */
  "kubelet-compare",
  /** The subject is the pod, and the detail is the generation of its worker. */
  "pod-listening",
  /** The subject is the pod, and the detail is the generation of its worker. */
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
  /** The subject is the slot of a patch, and the detail is the generation of the patcher. */
  "taint-retry",
  /** The subject is the pod, and the detail is the sequence number of the eviction. */
  "toleration-end",
  /** The detail is the timer's generation. */
  "pod-gc",
  /** The subject is the work queue, and the detail is epoch × 2³² + key. */
  "controller-sync",
  /** The subject is the work queue, and the detail is epoch × 2³² + key. */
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
  /** The subject is the home centre, and the detail is the timer's generation. */
  "entry-failover",
  "entry-point-view",
  /** The subject is the index of the entry point. */
  "entry-point-dns",
  "route-view",
  /** The subject is the service. */
  "service-created",
  /** The subject is service × 1000 + centre. */
  "headless-step",
  /** The subject is the centre, and the detail is the time since which it has reached no DNS server. */
  "names-expire",
  // Scripted by the scenario
  /** The subject is the source, and the detail is 2 × index in its list, + 1 for a retry. */
  "arrival",
  /** The subject is the index in the model. */
  "rollout",
  /** The subject is the index in the model. */
  "actor",
  /** The detail is the slot of the callback to run after the wait. */
  "operator-wait",
  /** The subject is the index in the model, and the detail is the occurrence. */
  "failure-begin",
  /** The subject is the index in the model, and the detail is the occurrence. */
  "failure-end",
  /** The subject is from × number of centres + to. */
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

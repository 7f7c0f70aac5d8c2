/**
 * The kinds of event of a cluster. Each comment gives the event's subject and its detail.
 *
 * Events cannot be cancelled. Instead they carry a generation, and a handler ignores an event whose generation is older
 * than that of its subject (or of its component, if the subject is 0). A slot is an index into a table of pending work.
 */

export const EVENT_NAMES = [
  // API servers and watches
  /** 0; slot of a request */
  "api-send",
  /** 0; slot of a request */
  "api-propose",
  /** 0; slot of a request */
  "api-result",
  /** 0; 0 */
  "api-sweep",
  /** API server; generation */
  "api-started",
  /** API server; sequence number of its pause */
  "api-given-up",
  /** API server; 0 */
  "api-room",
  /** API server; kind of object (etcd-clients.ts) */
  "api-dial",
  /** centre; 0 */
  "api-attach",
  /** component; sequence number of its broken watch */
  "watch-resumed",
  /** centre; the last revision to deliver to its watchers */
  "watch-deliver",
  /** etcd member; 0 */
  "etcd-unled",
  // Leader election
  /** candidate; generation */
  "controller-elector-tick",
  /** candidate; generation */
  "controller-elector-restart",
  /** candidate; generation */
  "scheduler-elector-tick",
  /** candidate; generation */
  "scheduler-elector-restart",
  // Scheduler
  /** 0; generation */
  "scheduler-cycle",
  /** 0; generation */
  "scheduler-decided",
  /** the queue to flush (0 or 1); generation */
  "scheduler-flush",
  // Kubelets
  /** pod; generation of its worker */
  "kubelet-stage",
  /** pod; generation of its worker */
  "kubelet-terminated",
  /** node; generation */
  "kubelet-status",
  /** node; generation */
  "kubelet-boot",
  /** node; generation */
  "kubelet-shutdown",
  /** pod; node */
  "kubelet-compare",
  /** pod; generation of its worker */
  "pod-listening",
  /** pod; generation of its worker */
  "pod-completed",
  // Controller manager
  /** 0; generation */
  "monitor-pass",
  /** node; generation of the controller */
  "monitor-mark",
  /** 0; generation */
  "monitor-pass-end",
  /** 0; generation */
  "eviction-worker",
  /** node; generation */
  "node-reported",
  /** slot of a patch; generation of the patcher */
  "taint-retry",
  /** pod; sequence number of the eviction */
  "toleration-end",
  /** 0; generation */
  "pod-gc",
  /** work queue; epoch × 2³² + key */
  "controller-sync",
  /** work queue; epoch × 2³² + key */
  "controller-timer",
  /** volume; 0 */
  "volume-moved",
  /** volume; 0 */
  "volume-check",
  /** volume; pod */
  "volume-unmounted",
  // Services and users
  /** centre; 0 */
  "proxy-sync",
  /** home centre; generation */
  "entry-failover",
  /** 0; 0 */
  "door-belief",
  /** index of the entry point; 0 */
  "door-names",
  /** 0; 0 */
  "route-belief",
  /** service; 0 */
  "service-made",
  /** service × 1000 + centre; 0 */
  "headless-step",
  /** centre; the time since which it has reached no DNS server */
  "names-expire",
  // Scripted by the scenario
  /** source; 2 × index in its list, + 1 for a retry */
  "arrival",
  /** index in the model; 0 */
  "rollout",
  /** index in the model; 0 */
  "actor",
  /** 0; slot of the callback to run after the wait */
  "people-wait",
  /** index in the model; occurrence */
  "failure-begin",
  /** index in the model; occurrence */
  "failure-end",
  /** from × number of centres + to; 0 */
  "link-carries",
  // Load and autoscalers
  /** 0; 0 */
  "load-step",
  /** 0; 0 */
  "metrics-scrape",
  /** index of the autoscaler; generation of the controller */
  "horizontal-pass",
  /** index of the CronJob; generation of the controller */
  "cron-job",
  /** 0; 0 */
  "node-autoscaler",
  /** node; the time at which it was requested */
  "node-delivered",
  /** node; 0 */
  "node-removal",
  /** 0; 0 */
  "descheduler",
] as const;

export type EventName = (typeof EVENT_NAMES)[number];

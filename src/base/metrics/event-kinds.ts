/** Every kind of event that events.csv can hold. The manual's table is generated from this one. */

export interface EventKindDefinition {
  /** What happened, as a full sentence. */
  readonly description: string;
  /** What the `subject` column holds. */
  readonly subject: string;
  /** What the `detail` column holds. Undefined if it is always empty. */
  readonly detail?: string;
}

const POD = { subject: "The pod's `NAMESPACE/NAME`", detail: "The pod's node, if it is bound to one" };
const NODE = { subject: "The node's name" };
const SERVICE = { subject: "The Service's `NAMESPACE/NAME`" };
const FAILURE = { subject: "The failure's name", detail: "`occurrence N`, counted from 1" };

export const EVENT_KINDS = {
  "Pod/created": { ...POD, description: "The pod was created." },
  "Pod/bound": { ...POD, description: "The pod was bound to a node." },
  "Pod/started": { ...POD, description: "The pod's containers started." },
  "Pod/ready": { ...POD, description: "The pod became Ready." },
  "Pod/notReady": { ...POD, description: "The pod is no longer Ready." },
  "Pod/stopped": { ...POD, description: "The pod's containers stopped." },
  "Pod/succeeded": { ...POD, description: "The pod reached the phase Succeeded." },
  "Pod/failed": { ...POD, description: "The pod reached the phase Failed." },
  "Pod/deleting": { ...POD, description: "The pod was marked for deletion and is Terminating." },
  "Pod/removed": { ...POD, description: "The Pod object was removed from the API." },
  "Pod/unschedulable": {
    ...POD,
    description: "A scheduling attempt for the pod failed.",
    detail: "The scheduler's message",
  },
  "Node/Ready": {
    ...NODE,
    description: "The node's Ready condition was set.",
    detail: "`True`, `False` or `Unknown`",
  },
  "Node/taint added": { ...NODE, description: "A taint was added to the node.", detail: "`KEY:EFFECT`" },
  "Node/taint removed": {
    ...NODE,
    description: "A taint was removed from the node.",
    detail: "`KEY:EFFECT`",
  },
  "Node/removed": { ...NODE, description: "The Node object was deleted." },
  Leader: {
    description: "A component of the control plane got a leader or lost it.",
    subject: "`etcd`, `kube-controller-manager` or `kube-scheduler`",
    detail: "`MEMBER (TERM)` for etcd, `CENTRE (NUMBER OF LEADERS SO FAR)` for the others, or `none`",
  },
  Primary: {
    description: "An application got a primary or leader, or lost it.",
    subject: "The application's first workload, as `KIND/NAMESPACE/NAME`",
    detail: "The pod's `NAMESPACE/NAME`, or `none`",
  },
  Members: {
    description: "The set of etcd's voting members changed.",
    subject: "`etcd`",
    detail: "The voting members",
  },
  Process: {
    description: "A process of the control plane exited or started.",
    subject: "The process, such as `kube-apiserver/production`",
    detail: "`exit` or `start`",
  },
  Endpoints: {
    ...SERVICE,
    description: "The Service's EndpointSlices changed.",
    detail: "The number of ready endpoints",
  },
  Proxies: {
    description: "kube-proxy in one centre synced the Service's endpoints.",
    subject: "`NAMESPACE/NAME in CENTRE`",
    detail: "The number of endpoints that receive traffic",
  },
  Door: {
    description:
      "An entry point (a load balancer, virtual IP, DNS name or BGP route) changed where it sends requests.",
    subject: "The entry point's name",
    detail: "Where it sends requests from then on",
  },
  Route: {
    description: "The traffic between two centres was rerouted, or returned to their own link.",
    subject: "`CENTRE-CENTRE`",
    detail: "`through CENTRE`, or `direct`",
  },
  Availability: {
    ...SERVICE,
    description: "The Service's success rate changed.",
    detail: "The fraction of requests that succeed from then on",
  },
  Actor: {
    description: "An operator performed a step of a manual action, or the descheduler chose pods to evict.",
    subject: "The actor's name, or `descheduler`",
    detail: "The step or its outcome",
  },
  "Failure/begin": { ...FAILURE, description: "A failure was injected." },
  "Failure/end": { ...FAILURE, description: "A failure was repaired." },
} satisfies Record<string, EventKindDefinition>;

export type EventKind = keyof typeof EVENT_KINDS;

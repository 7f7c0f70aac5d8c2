/**
 * The table of failure kinds. The scenario schema, validation, the simulation, results, reports, the web page, the
 * cluster fuzzer and the manual all read it, so a new kind is one more entry here.
 */

import { fail } from "../assert.ts";
import { percentText } from "../metrics/metric-text.ts";
import type { FailureKind, FailureSubject, FailureTrait } from "./failure-kind.ts";
import type { FailureParameters } from "./fault-injector.ts";
import { type FailureTarget, isMachine } from "./targets.ts";

const MACHINES = [
  "node",
  "nodeOf",
  "rack",
  "centre",
  "site",
  "cluster",
  "eachNode",
  "eachRack",
  "eachCentre",
  "eachCluster",
] as const;
const LINKS = ["link", "between", "eachLink"] as const;
const CONTROL_PLANE = [
  "etcdMember",
  "apiServer",
  "controllerManager",
  "scheduler",
  "controlPlane",
  "eachEtcdMember",
  "eachApiServer",
] as const;
const PROCESSES = [...CONTROL_PLANE, "entryPoint"] as const;
const PODS = ["containersOf", "sandboxesOf"] as const;
export const DISK_SCOPES = ["etcdMember", "eachEtcdMember"] as const;

const KINDS = {
  power: {
    scopes: MACHINES,
    inject: (faults, target) => faults.powerOff(target),
    repair: (faults, target) => faults.powerOn(target),
    traits: ["stopsNodes", "disruptsPods", "stopsProcesses", "stopsLeaders"],
    label: "no power",
    summary: ({ text, isPlural }) => `${text} lost ${isPlural ? "their" : "its"} power`,
    description:
      "Everything in a node, rack, centre, site or cluster stops at once, and boots after the repair.",
    button: "Power off",
  },
  isolate: {
    scopes: MACHINES,
    // A centre that loses every packet is isolated, and `slow` stops the network inside it as well.
    inject: (faults, target, { slow }) => (slow ? faults.addSlowdown(target, slow) : faults.isolate(target)),
    repair: (faults, target, { slow }) =>
      slow ? faults.removeSlowdown(target, slow) : faults.rejoin(target),
    traits: ["disruptsPods", "partitionsNetwork"],
    label: "isolated",
    summary: (subject) => `${was(subject)} isolated from the network`,
    description:
      "A network partition separates a node, rack, centre or site from the rest of the cluster. The isolated machines keep running.",
    button: "Partition",
  },
  crash: {
    scopes: [...PROCESSES, ...PODS, ...MACHINES, "external", "storageClass"],
    inject: (faults, target) => (isMachine(target) ? faults.powerOff(target) : faults.kill(target)),
    repair: (faults, target) => (isMachine(target) ? faults.powerOn(target) : faults.restart(target)),
    traits: ["stopsNodes", "disruptsPods", "stopsProcesses", "stopsLeaders", "isPowerLossOnMachines"],
    label: "crashed",
    summary: (subject) => `${was(subject)} killed`,
    description:
      "A process is killed, and restarts after the repair. For a node, rack, centre or site, the effect is the same as `power`. Containers and sandboxes crash once, and the kubelet restarts them. With `for`, the containers also crash at every start until the repair (CrashLoopBackOff), and run again after the next back-off.",
    button: "Kill",
  },
  terminate: {
    scopes: PROCESSES,
    inject: (faults, target) => faults.terminate(target),
    repair: (faults, target) => faults.restart(target),
    traits: ["stopsProcesses", "stopsLeaders"],
    label: "terminated",
    summary: (subject) => `${was(subject)} terminated`,
    description:
      "A process receives SIGTERM and exits, and restarts after the repair. A scheduler releases its lease, so another scheduler becomes the leader after 1 to 4 s.",
  },
  pause: {
    scopes: CONTROL_PLANE,
    inject: (faults, target) => faults.pause(target),
    repair: (faults, target) => faults.resume(target),
    traits: ["stopsProcesses", "stopsLeaders", "pausesProcesses"],
    label: "paused",
    summary: (subject) => `${was(subject)} paused`,
    description:
      "A process is suspended (SIGSTOP, a frozen virtual machine), and resumes after the repair. If a controller manager lost its lease while it was suspended, it keeps working for 10 s alongside the new leader.",
  },
  linkDown: {
    scopes: LINKS,
    inject: (faults, target) => faults.setLinkDown(target),
    repair: (faults, target) => faults.setLinkUp(target),
    traits: ["partitionsNetwork"],
    label: "down",
    summary: (subject) => `${was(subject)} down`,
    description:
      "A link drops all packets, in one direction or in both. With `topology.routing`, traffic takes a detour once the routers have noticed that, which depends on `carrier`.",
    button: "Take down",
  },
  slow: {
    scopes: [...LINKS, "centre", "site", "eachCentre", ...DISK_SCOPES],
    parameters: "slow",
    inject: (faults, target, parameters) => faults.addSlowdown(target, required(parameters, "slow")),
    repair: (faults, target, parameters) => faults.removeSlowdown(target, required(parameters, "slow")),
    traits: ["degradesNetwork", "slowsDisks"],
    label: "slow",
    summary: (subject) =>
      subject.kinds.every((kind) => kind === "etcdMember")
        ? `the ${subject.isPlural ? "disks" : "disk"} of ${was(subject)} slow`
        : slowNetworkText(subject),
    description:
      "For a link, the delay is multiplied by `latency`, and `loss` is added to the fraction of lost packets. For a centre or site, this applies to all its links, including that to a managed control plane, and to the network inside it. With `loss: 100%`, the failure counts as `linkDown` for a link, and as `isolate` for a centre or site, whose nodes cannot reach each other either. For an etcd member, the duration of each disk sync is multiplied by `latency`. An etcd leader sends no heartbeats while it waits for its disk, so it loses leadership if a sync outlasts the election timeout.",
  },
  apiUnreachable: {
    scopes: MACHINES,
    inject: (faults, target) => faults.blockApi(target),
    repair: (faults, target) => faults.unblockApi(target),
    traits: ["marksNotReady"],
    label: "API unreachable",
    summary: ({ text }) => `the kubelets of ${text} could not reach any API server`,
    description:
      "Kubelets cannot reach any API server. Other clients can, and the pods keep running. The nodes' Ready condition becomes `Unknown`, and their pods are removed from the endpoints.",
  },
  notReady: {
    scopes: MACHINES,
    inject: (faults, target) => faults.reportReady(target, false),
    repair: (faults, target) => faults.reportReady(target, true),
    traits: ["marksNotReady"],
    label: "not ready",
    summary: ({ text }) => `${text} reported NotReady`,
    description:
      "Kubelets report their nodes as NotReady, as they do when the container runtime hangs. The nodes get no new pods. Running pods serve until their toleration ends and they are evicted.",
  },
  shutdown: {
    scopes: MACHINES,
    inject: (faults, target) => faults.shutDown(target),
    repair: (faults, target) => faults.startUp(target),
    traits: ["stopsNodes", "disruptsPods", "removesPods"],
    label: "shut down",
    summary: (subject) => `${was(subject)} shut down`,
    description:
      "Kubelets stop their pods within `kubelet.shutdownGracePeriod`, and then the nodes power off. The stopped pods are Failed and are replaced at once, including those of a StatefulSet. The control plane keeps running.",
  },
  drain: {
    scopes: MACHINES,
    inject: (faults, target) => faults.drain(target),
    repair: (faults, target) => faults.uncordon(target),
    traits: ["isMaintenance", "removesPods"],
    label: "being drained",
    summary: (subject) => `${was(subject)} drained`,
    description:
      "Nodes are drained as by `kubectl drain`, and uncordoned at the repair. Evictions respect PodDisruptionBudgets.",
    button: "Drain",
  },
  clock: {
    scopes: MACHINES,
    parameters: "clock",
    inject: (faults, target, parameters) => faults.skewClocks(target, required(parameters, "clock")),
    repair: (faults, target, parameters) => faults.correctClocks(target, required(parameters, "clock")),
    traits: ["skewsClocks"],
    label: "clock skewed",
    summary: ({ text }) => `the clocks of ${text} were skewed`,
    description:
      "The nodes' clocks are set back by the duration `back`, or run at `rate` times the correct speed, until the repair. While a clock that was set back catches up, the node's Ready condition becomes `Unknown` for some seconds about once a minute. A fast clock has no effect until the repair sets it back. A slow clock matters only if it makes the node renew its lease too rarely, which with default timers means a `rate` below 0.2.",
  },
  certificate: {
    scopes: [...MACHINES, ...CONTROL_PLANE],
    inject: (faults, target) =>
      isMachine(target) ? faults.blockApi(target) : faults.expireCertificate(target),
    repair: (faults, target) =>
      isMachine(target) ? faults.unblockApi(target) : faults.renewCertificate(target),
    traits: ["stopsLeaders", "expiresCertificates"],
    label: "certificate expired",
    summary: (subject) => `${certificatesOf(subject)} expired`,
    description:
      "A certificate expires, and is renewed at the repair. It is the client certificate of a kubelet, controller manager or scheduler, the serving certificate of an API server, or the peer certificate of an etcd member. For kubelets, the effect is that of `apiUnreachable`. All requests of a controller manager or scheduler are refused, so another instance takes its lease, if there is one. An API server keeps its connected clients but accepts no new ones (kubectl, a restarted kubelet or controller manager), so it has no clients once it restarts. An etcd member is unaffected until a connection breaks; after a restart or a partition it cannot rejoin.",
  },
  terminateInstance: {
    scopes: MACHINES,
    inject: (faults, target) => faults.terminateInstances(target, 0),
    repair: (faults, target) => faults.replaceInstances(target),
    traits: ["stopsNodes", "disruptsPods", "removesPods"],
    label: "instance terminated",
    summary: (subject) => `${was(subject)} terminated by the cloud provider`,
    description:
      "The cloud provider terminates the instances. Each Node is deleted once it is NotReady, and its pods are garbage-collected about a minute later, including those of a StatefulSet. An autoscaled pool replaces the instance by itself. Any other node gets a new instance at the repair.",
  },
  spotInterruption: {
    scopes: MACHINES,
    parameters: "spot",
    inject: (faults, target, parameters) =>
      faults.terminateInstances(target, required(parameters, "spot").noticeUs),
    repair: (faults, target) => faults.replaceInstances(target),
    traits: ["stopsNodes", "disruptsPods", "removesPods"],
    label: "spot instance reclaimed",
    summary: ({ text }) => `${text} received a spot interruption notice`,
    description:
      "The nodes are drained for the duration `notice`, as by a node termination handler. Evictions respect PodDisruptionBudgets. The instances are then terminated as with `terminateInstance`, with any pods that are left.",
  },
  provider: {
    scopes: ["centre", "site", "eachCentre"],
    parameters: "provider",
    inject: (faults, target, parameters) => faults.failProvider(target, required(parameters, "provider")),
    repair: (faults, target, parameters) => faults.restoreProvider(target, required(parameters, "provider")),
    traits: ["stopsProvider"],
    label: "provider down",
    summary: ({ text }) => `the provider failed in ${text}`,
    description:
      "The provider launches no machine, attaches and detaches no volume, and changes no target of a cloud load balancer. What runs keeps running, and machines can still be terminated. After the repair, each caller first waits for the end of its back-off.",
  },
  dataDamage: {
    scopes: ["data"],
    parameters: "damage",
    inject: (faults, target, parameters) => faults.damageData(target, required(parameters, "damage")),
    // A repair does not undo damage.
    repair: () => undefined,
    traits: ["damagesData"],
    label: "data damaged",
    summary: ({ text }) => `the data of ${text} was found to be damaged`,
    description:
      "The data of a store is damaged, as by a wrong DELETE or by ransomware. The time of the failure is when that is noticed, and the damage began `unnoticedFor` earlier. From the notice on, every request that needs the store fails, including reads. Replicas, standby clusters and mirrored storage have the damage too, so only a step `restoreData` ends the outage. With `destroysBackups`, the backups that are not `protected` and the delayed replica are lost as well.",
  },
} satisfies Record<string, FailureKind>;

export type FailureKindName = keyof typeof KINDS;

export const FAILURE_KINDS: Readonly<Record<FailureKindName, FailureKind>> = KINDS;

/** The names of all failure kinds, in the order of the table above. */
export const FAILURE_KIND_NAMES = Object.keys(KINDS) as [FailureKindName, ...FailureKindName[]];

/** A step of a runbook, which can have a row in the results too, has no traits of a failure. */
export function hasTrait(kind: FailureKindName | "step", trait: FailureTrait): boolean {
  return kind !== "step" && FAILURE_KINDS[kind].traits.includes(trait);
}

function required<Group extends keyof FailureParameters>(
  parameters: FailureParameters,
  group: Group,
): NonNullable<FailureParameters[Group]> {
  return parameters[group] ?? fail(`a failure that needs the ${group} parameters has them`);
}

function was({ text, isPlural }: FailureSubject): string {
  return `${text} ${isPlural ? "were" : "was"}`;
}

function certificatesOf({ text, isPlural, kinds }: FailureSubject): string {
  const noun = isPlural ? "certificates" : "certificate";
  const areAll = (...wanted: FailureSubject["kinds"]): boolean =>
    kinds.every((kind) => wanted.includes(kind));
  if (areAll("apiServer")) return `the serving ${noun} of ${text}`;
  if (areAll("etcdMember")) return `the peer ${noun} of ${text}`;
  if (areAll("controllerManager", "scheduler")) return `the client ${noun} of ${text}`;
  if (areAll("node", "rack", "centre", "site", "cluster"))
    return `the client certificates of the kubelets of ${text}`;
  return `the certificates of ${text}`;
}

/** Returns the targets whose pods or processes the failure can take away. A degraded network takes none. */
export function targetsAtRisk(
  kind: FailureKindName,
  targets: readonly FailureTarget[],
): readonly FailureTarget[] {
  if (hasTrait(kind, "stopsProvider")) return [];
  return hasTrait(kind, "degradesNetwork") ? targets.filter((target) => !isMachine(target)) : targets;
}

function slowNetworkText(subject: FailureSubject): string {
  const { text, isPlural, slow } = subject;
  if (slow === undefined) return `${was(subject)} slow or lost packets`;
  const its = isPlural ? "their" : "its";
  const delay = `had ${slow.latency} times ${its} usual latency`;
  const loss = `lost ${percentText(slow.loss)} of ${its} packets`;
  return `${text} ${slow.loss === 0 ? delay : slow.latency === 1 ? loss : `${delay} and ${loss}`}`;
}

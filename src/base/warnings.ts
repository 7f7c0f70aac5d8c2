/**
 * The table of warnings about the input. It says what each kind of warning means for the verdict.
 *
 * A line on the standard error is easy to miss, so it must never be the only trace of something that can decide an objective.
 * A warning therefore cannot be reported without a kind (see `Problem`), and each kind is one of three things:
 * - A fact is simulated, so the results already show its effect.
 * - A doubt can make a result too good. Its row names the mechanism that takes it to the verdict.
 * - A harmless warning cannot make a result too good. Its row gives the reason.
 *
 * For example, Pod Security rejects the pods of `web`. That is the fact `rejectedPod`: they are not created, and `web` misses
 * its objective. An extender of the scheduler is the doubt `schedulerExtension`, which gives a WARN instead of a PASS.
 *
 * docs/reference/simplifications.md lists the rows.
 */

import type { SimplificationName } from "./simplification-names.ts";

export type WarningRow = {
  /** For the manual: what the warning is about. */
  readonly about: string;
} & (
  | { readonly is: "fact"; readonly simulated: string }
  | { readonly is: "harmless"; readonly because: string }
  /** Nothing is known about its effect, so every verdict names it. `--strict` rejects it. */
  | { readonly is: "doubt"; readonly decidedBy: "verdict" }
  /** The challenge tries that state (assessment/states). */
  | { readonly is: "doubt"; readonly decidedBy: "state"; readonly state: "minReplicas" }
  /** That row of the simplifications finds the runs that relied on it, and may have a worse reading. */
  | { readonly is: "doubt"; readonly decidedBy: "simplification"; readonly name: SimplificationName }
  | ObjectiveDoubt
);

/** It qualifies only the objectives on the warning's subjects and on their callers (assessment/simplifications/input.ts). */
export interface ObjectiveDoubt {
  readonly is: "doubt";
  readonly decidedBy: "objectives";
  /** The row of the simplifications that reports it, and under which a scenario can accept it. */
  readonly name: "inputWarning" | "missingObject" | "missingLoadBalancer";
  /** Continues "This assumes that", without a full stop. */
  readonly assumes: string;
  /** What it can make too good: requests, data and capacity; only requests; only the number of failed ones; or the cost. */
  readonly improves: "recovery" | "requests" | "failedRequests" | "cost";
}

function fact(about: string, simulated: string): WarningRow {
  return { about, is: "fact", simulated };
}

function harmless(about: string, because: string): WarningRow {
  return { about, is: "harmless", because };
}

function unsimulated(about: string): WarningRow {
  return { about, is: "doubt", decidedBy: "verdict" };
}

function simplified(about: string, name: SimplificationName): WarningRow {
  return { about, is: "doubt", decidedBy: "simplification", name };
}

function doubt(
  about: string,
  assumes: string,
  improves: ObjectiveDoubt["improves"] = "requests",
): WarningRow {
  return { about, is: "doubt", decidedBy: "objectives", name: "inputWarning", assumes, improves };
}

const ROWS = {
  rejectedPod: fact("Admission rejects a pod.", "It is not created."),
  exceededQuota: fact("Pods exceed a ResourceQuota.", "They are not created until quota is free."),
  unschedulablePod: fact(
    "A pod needs a StorageClass, claim, volume, device, queue or scheduler that is missing.",
    "It stays Pending.",
  ),
  failingRequests: fact(
    "A Service is missing, has no endpoints or is unknown to its caller, or a NetworkPolicy blocks it.",
    "The requests fail.",
  ),
  unenforcedPolicy: fact("The network plugin does not enforce NetworkPolicies.", "They block nothing."),
  ignoredByCluster: fact(
    "The API server or a controller would ignore a field or a value.",
    "The value that the cluster would use applies.",
  ),
  weakDesign: fact(
    "A setting is valid but unwise, such as an etcd cluster of four members.",
    "It applies as written.",
  ),
  overridden: fact(
    "One setting replaces another, through `extends`, a rule, a flag or a repeated key.",
    "The setting that the warning names applies.",
  ),
  completedInput: fact(
    "The manifests leave out a namespace, a controller, a volume, a node or the duration of a Job.",
    "The warning says what stands in for it.",
  ),
  afterHorizon: fact("Something is scheduled after the horizon.", "The run ends before it."),

  unsimulatedObject: unsimulated("An object of an unknown or unsupported kind, or one that cannot be read."),
  missingSource: unsimulated("A part of a chart or an overlay is missing, such as a remote chart or base."),
  unsimulatedField: unsimulated("An unknown or unsupported field or setting that may affect the results."),
  unreachedCall: unsimulated("No request reaches a caller that has an objective."),
  differentDrill: unsimulated(
    "A drill has missed an objective or differs from the model for no known reason, or `init` could not read an objective.",
  ),
  optimisticSetting: unsimulated("The scenario states a better setting than the manifests have."),
  autoscalerWithoutLoad: {
    about: "A HorizontalPodAutoscaler has no load to follow.",
    is: "doubt",
    decidedBy: "state",
    state: "minReplicas",
  },
  autoscalerFlag: simplified(
    "A flag of the Cluster Autoscaler that limits scale-ups is not simulated.",
    "autoscalerFlag",
  ),
  wrongPort: doubt(
    "One port of a Service leads to no container.",
    "requests use no port that lacks endpoints",
  ),
  noReachablePort: simplified("No port of a Service leads to a container.", "wrongPort"),
  blockedPort: doubt(
    "NetworkPolicies block the first port of a Service, but not all.",
    "requests use no blocked port",
  ),
  blockedLookups: doubt(
    "The manifests lack the cluster DNS, and the NetworkPolicies of a caller allow no lookup over UDP.",
    "a policy outside the manifests allows the DNS lookups",
  ),
  uncalledExternal: simplified("Nothing calls a server in `external`.", "unlistedCall"),
  unplacedReplicas: simplified("The replicas of a StorageClass have no known place.", "survivingVolume"),
  missingLoadBalancer: {
    about: "The manifests ask for a cloud load balancer that no entry point simulates.",
    is: "doubt",
    decidedBy: "objectives",
    name: "missingLoadBalancer",
    assumes: "the cloud load balancer follows its targets without delay",
    improves: "requests",
  },
  differentRouting: doubt(
    "A route or a Service differs between clusters.",
    "every cluster routes requests as the first one does",
  ),
  differentRetries: doubt(
    "Retries differ by route, or ignore a Service's session affinity.",
    "every request is retried in the same way",
    "failedRequests",
  ),
  unsimulatedBackend: doubt(
    "A route has a backend that is no Service.",
    "the requests to the route's other backend succeed",
    "failedRequests",
  ),
  networkLimit: doubt(
    "The pods' MTU, the number of nodes, a subnet or a load balancer's capacity may exceed a limit.",
    "that limit of the network is not reached",
  ),
  unofferedStandby: doubt(
    "A managed service offers no standby in that place.",
    "the provider offers that standby",
  ),
  missingStore: doubt(
    "A Pooler names a Cluster that is not in the manifests.",
    "the Cluster behind the Pooler exists and never fails",
  ),
  writingReplica: doubt(
    "One of several clusters has an operator's replica cluster that is not simulated as a standby.",
    "the replica cluster accepts writes",
    "recovery",
  ),
  readerEndpoint: doubt(
    "The address of an external service is its reader endpoint.",
    "no request writes through the reader endpoint",
  ),
  instanceEndpoint: doubt(
    "A caller of an external service names only the endpoints of its instances.",
    "the callers find a new primary despite the endpoint of an instance",
  ),
  schedulerExtension: doubt(
    "The scheduler has an extender or an unknown plugin.",
    "the scheduler's extensions reject no node",
  ),
  unpreparedPlugin: doubt(
    "A plugin of the scheduler runs without the phase that prepares it, so that scheduling fails.",
    "the scheduler places pods despite its incomplete plugin",
  ),
  unlistedFile: doubt(
    "A folder has a manifest that its kustomization does not list.",
    "the manifests that the kustomization leaves out are deployed",
  ),
  failureInWarmUp: simplified("A failure begins during the warm-up.", "warmUpFailure"),
  missingObject: {
    about: "Pods need an object that only the main cluster's manifests have.",
    is: "doubt",
    decidedBy: "objectives",
    name: "missingObject",
    assumes: "every cluster has the objects that its pods need",
    improves: "recovery",
  },
  missingCertificate: doubt(
    "An Ingress needs a TLS Secret that only the main cluster's manifests have.",
    "every cluster has the certificates of its Ingresses",
  ),
  refusedObject: doubt(
    "Only a standby has an invalid value in a workload, its ConfigMap, autoscaler, Service or Ingress.",
    "the API server of every cluster accepts its manifests",
    "recovery",
  ),
  operatorSecurity: doubt(
    "Only a standby enforces the level `restricted` on an operator's pods.",
    "the operator's pods meet the Pod Security level restricted",
    "recovery",
  ),
  blockingPolicy: doubt(
    "The scenario names no network plugin, and a NetworkPolicy would block its requests.",
    "nothing enforces the NetworkPolicies, which would block requests",
  ),
  missingPrice: doubt("A node pool has no price.", "the nodes without a price cost nothing", "cost"),

  noEffect: harmless(
    "A setting or a file has nothing to apply to.",
    "The results are the same with and without it.",
  ),
  idlePolicy: harmless(
    "The scenario names no network plugin, but has NetworkPolicies.",
    "They would block none of its requests.",
  ),
  blockedFurtherPort: harmless(
    "NetworkPolicies allow the first port of a Service, and block another.",
    "That is how a policy keeps a caller from the ports that it does not use.",
  ),
  harmlessKind: harmless(
    "Objects such as Roles and ServiceMonitors are skipped.",
    "They neither place pods nor route requests.",
  ),
  harmlessSource: harmless(
    "A part of a chart or an overlay is skipped or replaced, such as an encrypted Secret.",
    "It neither places pods nor routes requests.",
  ),
  invalidValue: harmless(
    "The API server or kube-scheduler would refuse a value or an API version, whose meaning is clear.",
    "In the main cluster, that shows before any failure, so it is read as it was meant. A standby's own is a doubt.",
  ),
  providedByCluster: harmless(
    "A RuntimeClass or a feature gate is used, but no manifest provides it.",
    "Clusters usually come with it, so its absence from the files proves nothing.",
  ),
  schedulerDetail: harmless(
    "An argument, a client setting or the version of the scheduler is not simulated.",
    "It mostly decides among feasible nodes, and the challenge tries other placements.",
  ),
  unsimulatedHelp: harmless(
    "A failover to another cluster, or a pod's own way to finish its Job, is not simulated.",
    "It takes no pod and no request away from a Service.",
  ),
  unlistedCopy: harmless(
    "The manifests have a backup or a delayed replica that `spec.data` does not list.",
    "A further copy can only lose fewer writes.",
  ),
  unreadPattern: harmless(
    "A route's regular expression cannot be evaluated.",
    "Its Service then gets no traffic from that route, so no objective is met by it.",
  ),
  addressConflict: harmless(
    "An address range overlaps with one outside the cluster.",
    "It affects hosts that no simulated request uses, with or without a failure.",
  ),
  otherCommand: harmless(
    "The input of `check`, `init`, `schedule`, `import`, `drill` or `etcd`.",
    "It is not part of a scenario. That command's own output accounts for it.",
  ),
} as const;

export type WarningKind = keyof typeof ROWS;

export const WARNINGS: Readonly<Record<WarningKind, WarningRow>> = ROWS;

/** Whether a warning of this kind turns every PASS into a WARN. An error has no kind. */
export function qualifiesEveryVerdict(kind: WarningKind | undefined): boolean {
  const row = kind && WARNINGS[kind];
  return row?.is === "doubt" && row.decidedBy === "verdict";
}

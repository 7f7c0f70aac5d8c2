/**
 * Finds the fields of a scenario that the schema accepts but that have no effect, because they depend on another
 * field. If a new field has such a dependency, add a rule to `RULES`.
 */

import type { YamlPath } from "../kube/read/yaml-document.ts";
import { COMPACTION_FIELDS, SIZE_FIELDS } from "./compile/etcd-database.ts";
import { durationUs } from "./scalars.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";

export interface UnusedField {
  /** The path below `spec`. */
  readonly path: YamlPath;
  /** Completes "this has no effect ...". */
  readonly reason: string;
}

type Mapping = Readonly<Record<string, unknown>>;

interface Rule {
  /** The dotted path of the mapping that has the fields. A list on the path stands for each of its items. */
  readonly at: string;
  readonly fields: readonly string[];
  /** Whether the fields are unused. `own` is the mapping at `at`. */
  readonly when: (own: Mapping, spec: ScenarioSpec) => boolean;
  /** The value with which a flag asks for nothing. It is `false` by default. */
  readonly offValue?: boolean;
  readonly reason: string;
}

export function unusedFields(spec: ScenarioSpec): UnusedField[] {
  return RULES.flatMap(({ at, fields, when, reason, offValue = false }) =>
    mappingsAt(spec, at === "" ? [] : at.split("."), []).flatMap(([own, path]) => {
      const given = fields.filter((field) => own[field] !== undefined && own[field] !== offValue);
      return given.length > 0 && when(own, spec)
        ? given.map((field) => ({ path: [...path, field], reason }))
        : [];
    }),
  );
}

function mappingsAt(value: unknown, keys: readonly string[], path: YamlPath): [Mapping, YamlPath][] {
  if (Array.isArray(value)) return value.flatMap((item, index) => mappingsAt(item, keys, [...path, index]));
  if (typeof value !== "object" || value === null) return [];
  const [key, ...rest] = keys;
  return key === undefined
    ? [[value as Mapping, path]]
    : mappingsAt((value as Mapping)[key], rest, [...path, key]);
}

/** A rule for fields that need another field of the same mapping. */
function needs(at: string, fields: readonly string[], other: string): Rule {
  return { at, fields, when: (own) => own[other] === undefined, reason: `without \`${other}\`` };
}

/** A rule for fields that apply only if another field of the same mapping has this value. */
function onlyWith(at: string, fields: readonly string[], other: string, value: string): Rule {
  return { at, fields, when: (own) => own[other] !== value, reason: `without \`${other}: ${value}\`` };
}

/** A rule for the settings of something that `enabled: false` turns off. */
function unlessDisabled(at: string, fields: readonly string[]): Rule {
  return { at, fields, when: ({ enabled }) => enabled === false, reason: "with `enabled: false`" };
}

/** A rule for fields that need a list in `spec.workload`. */
function needsWorkload(
  at: string,
  fields: readonly string[],
  list: "traffic" | "load" | "calls" | "traces",
): Rule {
  const when: Rule["when"] = (_, { workload }) =>
    (workload?.[list] ?? []).length === 0 && (list !== "traffic" || workload?.defaultTraffic === undefined);
  return { at, fields, when, reason: `without \`workload.${list}\`` };
}

function needsClusters(at: string, fields: readonly string[]): Rule {
  return {
    at,
    fields,
    when: (_, { clusters = [] }) => clusters.length < 2,
    reason: "without several `clusters`",
  };
}

/** A rule for the settings of parts that an ideal control plane leaves out. */
function unlessIdeal(at: string, fields: readonly string[]): Rule {
  const when: Rule["when"] = (_, { controlPlane }) => controlPlane?.mode === "ideal";
  return { at, fields, when, reason: "with `mode: ideal`" };
}

const POOLS = "topology.sites.centres.nodePools";

const RULES: readonly Rule[] = [
  needs("failures", ["notBefore"], "timeToFailure"),
  {
    at: "failures",
    fields: ["notBefore"],
    when: ({ at, timeToFailure }) => at !== undefined && timeToFailure !== undefined,
    reason: "with `at`",
  },
  needs("failures", ["start"], "every"),
  ...["controlPlane", "clusters.controlPlane", "external"].flatMap((at): Rule[] => [
    {
      at,
      fields: ["price"],
      when: (_, { topology }) =>
        topology?.prices === undefined &&
        !topology?.sites?.some(({ centres }) =>
          centres.some(({ nodePools }) => nodePools?.some(({ price }) => price)),
        ),
      reason: "without the prices of the nodes",
    },
    {
      at,
      fields: ["price"],
      when: ({ nodes, etcd }) => nodes !== undefined && etcd === undefined,
      reason: "with `nodes`, which have the price of their pool",
    },
    {
      at: `${at}.etcd`,
      fields: ["quota", ...COMPACTION_FIELDS],
      when: (own, spec) => {
        const others = at === "controlPlane" ? (spec.clusters ?? []) : [spec];
        const settings = [own, ...others.map(({ controlPlane }) => controlPlane?.etcd)];
        return settings.every((etcd) => SIZE_FIELDS.every((field) => etcd?.[field] === undefined));
      },
      reason: "without `liveData`, `fileSize`, `growth` or `rewrites`",
    },
  ]),
  {
    at: "failures",
    fields: ["carrier"],
    when: (_, { topology }) => topology?.routing?.protocol === undefined,
    reason: "without `topology.routing.protocol`",
  },
  {
    at: "topology.sites.centres",
    fields: ["transit"],
    offValue: true,
    when: (_, { topology }) => topology?.routing === undefined,
    reason: "without `topology.routing`",
  },
  needs("workload.traffic", ["deadConnectionTimeout", "connectionLifetime"], "keepAliveFraction"),
  needs("workload.calls", ["deadConnectionTimeout", "connectionLifetime"], "keepAliveFraction"),
  needsWorkload("workload.calls", ["blocking"], "load"),
  onlyWith("data.copies", ["lag"], "mode", "async"),
  onlyWith("data.copies", ["timeout"], "mode", "semiSync"),
  needs("data", ["copyRate", "rewind"], "size"),
  needs("data", ["writeSize"], "writes"),
  needsClusters("data", ["acrossClusters"]),
  needsClusters("network", ["globalServices"]),
  {
    at: "data.acrossClusters",
    fields: ["primary", "lag", "promoteAfter"],
    when: ({ mode }) => mode === "independent",
    reason: "with `mode: independent`",
  },
  {
    at: "data.acrossClusters",
    fields: ["promoteAfter"],
    when: ({ mode }) => mode === "none",
    reason: "with `mode: none`, because the other clusters have no data to promote",
  },
  {
    at: "data",
    fields: ["size"],
    when: ({ copyRate }, { topology }) => !copyRate && !topology?.links?.some(({ bandwidth }) => bandwidth),
    reason: "without `copyRate`, or a `bandwidth` in `topology.links`",
  },
  needsWorkload("autoscaling", ["vertical", "horizontal", "metrics", "metricsResolution"], "load"),
  needsWorkload("metrics", ["latency"], "traffic"),
  needsWorkload("", ["endWithTraces"], "traces"),
  needsWorkload("workload", ["calls"], "traffic"),
  unlessDisabled("autoscaling.horizontal", [
    "syncPeriod",
    "downscaleStabilization",
    "tolerance",
    "cpuInitializationPeriod",
    "initialReadinessDelay",
  ]),
  unlessDisabled("autoscaling.nodes.scaleDown", [
    "utilizationThreshold",
    "unneededTime",
    "unreadyTime",
    "delayAfterAdd",
  ]),
  {
    at: "autoscaling.nodes",
    fields: ["priorities"],
    when: (_, { autoscaling }) => autoscaling?.nodes?.expander?.includes("priority") !== true,
    reason: "unless `expander` includes `priority`",
  },
  {
    at: POOLS,
    fields: ["stock"],
    when: (_, spec) =>
      [spec, ...(spec.clusters ?? [])].every(({ autoscaling }) => autoscaling?.nodes === undefined),
    reason: "without `autoscaling.nodes`",
  },
  {
    at: POOLS,
    fields: ["numaNodes"],
    when: (_, { kubelet }) => kubelet?.cpuManagerPolicy !== "static",
    reason: "without `kubelet.cpuManagerPolicy: static`",
  },
  {
    at: "kubelet",
    fields: ["topologyManagerPolicy"],
    when: (own) => own.cpuManagerPolicy !== "static" && own.topologyManagerPolicy !== "none",
    reason: "without `cpuManagerPolicy: static`",
  },
  {
    at: "kubelet",
    fields: ["shutdownGracePeriodCriticalPods"],
    when: (_, { kubelet }) => durationUs(kubelet?.shutdownGracePeriod ?? "0") === 0,
    reason: "without `shutdownGracePeriod`",
  },
  onlyWith("workload.diskWrites", ["volume"], "to", "emptyDir"),
  {
    at: "kubelet",
    fields: ["evictionHard"],
    when: (_, { topology, workload }) => !topology?.disks?.length && !workload?.diskWrites?.length,
    reason: "without `workload.diskWrites` or `topology.disks`",
  },
  unlessIdeal("controlPlane", ["etcd", "apiServers"]),
  unlessIdeal("controlPlane.apiServer", [
    "request",
    "watch",
    "clientTimeout",
    "maxRequestsInflight",
    "maxMutatingRequestsInflight",
    "defaultNotReadyTolerationSeconds",
    "defaultUnreachableTolerationSeconds",
    "start",
    "etcdMembers",
    "clients",
    "failover",
  ]),
  unlessIdeal("controlPlane.controllerManager", [
    "instances",
    "leaderElection",
    "restart",
    "nodeMonitorPeriod",
    "nodeMonitorGracePeriod",
    "nodeEvictionRate",
    "secondaryNodeEvictionRate",
    "unhealthyZoneThreshold",
    "largeClusterSizeThreshold",
    "kubeAPIQPS",
    "kubeAPIBurst",
    "monitorPassPerNode",
    "podGcPeriod",
    "attach",
    "detach",
    "disableForceDetachOnTimeout",
  ]),
  unlessIdeal("controlPlane.scheduler", ["instances", "restart"]),
  unlessIdeal("kubelet", ["nodeLeaseDurationSeconds", "leaseJitter", "kubeAPIQPS", "kubeAPIBurst"]),
  {
    at: "workload.arrivals",
    fields: ["duration"],
    when: ({ classes }) =>
      Array.isArray(classes) && classes.every((one: Mapping) => one.duration !== undefined),
    reason: "because every class has its own",
  },
];

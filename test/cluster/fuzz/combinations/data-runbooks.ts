/** A store with a size, a backup, a disaster and a runbook of steps on its data, for the table in features.ts. */
import type { Draft, Mapping } from "./draft.ts";

function addStore(d: Draft): void {
  const {
    subject: of,
    spec,
    pod,
    selector,
    service,
  } = d.addWorkload("StatefulSet", "ledger", d.pick([3, 3, 4]));
  const topologyKey = "topology.kubernetes.io/zone";
  const whenUnsatisfiable = d.pick(["DoNotSchedule", "ScheduleAnyway"]);
  pod.topologySpreadConstraints = [{ maxSkew: 1, topologyKey, whenUnsatisfiable, labelSelector: selector }];
  spec.podManagementPolicy = "Parallel";
  const rule = ruleOf(d);
  if (rule.serves !== "quorum" && d.chance(0.4))
    service.selector = { ...(service.selector as Mapping), role: "primary" };
  d.add("applications.rules", { of, ...rule, ...profileFor(d, rule) });
  d.add("workload.traffic", { service: "shop/ledger", from: { metro: "10/s" } });
  const item = rule.serves === "quorum" ? undefined : itemOf(d);
  if (item !== undefined) d.add("data", { of, ...item });
  const [home = "", ...others] = d.centres;
  const refuge = others.at(-1) ?? home;
  const timing = {
    at: `${d.integer(130, 200)}s`,
    ...(d.chance(0.7) && { for: d.pick(["60s", "200s", "300s"]) }),
  };
  const cuts = others.map((other) => ({ kind: "linkDown", scope: { between: [home, other] } }));
  const losses = d.centres
    .slice(0, d.pick([1, d.centres.length - 1]))
    .map((centre) => ({ kind: "power", scope: { centre } }));
  d.add("failures", ...d.pick<Mapping[]>([cuts, losses]).map((one) => ({ ...one, ...timing })));
  const steps = stepsOf(d, of, rule, item ?? {}, [home, refuge]);
  d.add("actors", { name: "disaster", at: `${d.integer(150, 300)}s`, do: steps });
}

function ruleOf(d: Draft): Mapping {
  const led = { primaryLabel: ["role=primary"], primaryIn: d.centres.slice(0, 1) };
  const mode = d.pick(["async", "async", "sync", "semiSync", "majority"]);
  const primary = {
    serves: "primary",
    ...led,
    election: mode === "majority" ? "members" : d.pick(["members", "operator", "lease", "none"]),
    replication: { mode, lag: "3s" },
    stepDown: d.pick(["0s", "10s", "never"]),
  };
  const rule = d.pick<Mapping>([
    { serves: "quorum" },
    { serves: "majority", ...led },
    primary,
    primary,
    primary,
  ]);
  return rule.election === "lease" ? { ...rule, ...d.sometimes(patroniOf(d)) } : rule;
}

function patroniOf(d: Draft): Mapping {
  const configuration = {
    lockInEtcd: d.chance(0.5),
    quorumCommit: d.chance(0.3),
    usePgRewind: d.chance(0.5),
    maximumLagOnFailover: d.pick(["1Mi", "32Mi"]),
  };
  return { profile: "patroni", failsafe: d.chance(0.5), configuration };
}

/** A profile with the same rule and election brings its procedures. */
function profileFor(d: Draft, { serves, election }: Mapping): Mapping {
  const profiles: Record<string, string[]> = {
    quorum: ["minio", "cassandra"],
    majority: ["galera", "etcd", "consul"],
    members: ["mongodb", "repmgr", "redis-sentinel"],
    operator: ["cloudnativepg"],
    lease: ["patroni"],
    none: ["postgresql-replication"],
  };
  return d.sometimes({ profile: d.pick(profiles[String(election ?? serves)] ?? []) });
}

/** The writes take a tenth of the copy rate, or half of it. */
function itemOf(d: Draft): Mapping {
  const size = {
    size: "40MB",
    writeSize: d.pick(["10KB", "50KB"]),
    copyRate: "1MB/s",
    ...d.sometimes({ rewind: true }),
  };
  const backup = { every: d.pick(["30s", "1h"]), in: d.pick(d.centres), restore: "40s" };
  return { writes: "10/s", ...(d.chance(0.75) && size), ...d.sometimes({ backup }) };
}

/** The steps follow the usual order, with some left out, and a few act on a random centre. */
function stepsOf(
  d: Draft,
  of: string,
  rule: Mapping,
  item: Mapping,
  [home, refuge]: readonly string[],
): Mapping[] {
  const { serves, election = "members", replication } = rule;
  const isSync = serves === "primary" && (replication as Mapping).mode !== "async";
  const relaxes = isSync && d.chance(0.6);
  const step = (kind: string, usual: string | undefined): Mapping => ({
    [kind]: { of, [kind === "switchover" ? "to" : "in"]: d.chance(0.85) ? usual : d.pick(d.centres) },
    ...d.sometimes({ duration: "10s" }),
  });
  const recoveries = [
    ...(serves === "primary" ? ["promoteReplica"] : []),
    ...(election === "members" ? ["forceQuorum"] : []),
    ...(item.backup === undefined ? [] : ["restoreData"]),
  ];
  return [
    d.chance(0.4) && step("fence", home),
    step(d.pick(recoveries), refuge),
    relaxes && { relaxReplication: { of } },
    d.pick([{ wait: "30s" }, { waitUntil: { reachable: home } }]),
    (item.size !== undefined || serves === "quorum") && d.chance(0.8) && step("rebuildReplica", home),
    relaxes && { restoreReplication: { of } },
    serves !== "quorum" && step("switchover", home),
  ].filter((one) => one !== false);
}

export const DATA_RUNBOOKS = { dataRunbook: { chance: 0.25, centres: 2, apply: addStore } };

/** A store whose data is damaged, with its copies and its runbook, for the table in features.ts and for law 17. */
import type { Draft, Mapping } from "./draft.ts";

const RULES: readonly Mapping[] = [
  ...["async", "sync", "semiSync"].flatMap((mode) => [
    { profile: "cloudnativepg", replication: { mode } },
    { profile: "patroni", replication: { mode } },
    { serves: "primary", election: "none", replication: { mode } },
  ]),
  ...["mongodb", "galera", "kafka", "cassandra"].map((profile) => ({ profile })),
];

/** Every request to this Service needs the store. */
const VAULT_SERVICE = "shop/vault";

/** Returns the store's name. `hasSpare` gives it one more replica or a standby, and changes nothing else. */
export function addDamagedData(d: Draft, hasSpare = false): string {
  const of = d.pick([addApplication, addApplication, addExternal, addStorage])(d, hasSpare);
  d.add("workload.traffic", { service: VAULT_SERVICE, from: { metro: "10/s" } });
  const backups = Array.from({ length: d.pick([0, 1, 1, 1, 2]) }, () => backupOf(d));
  const delayedReplica = { in: d.pick(d.centres), delay: d.pick(["1m", "1h"]), restore: "10s" };
  const copies = {
    ...(backups.length > 0 && { backup: backups.length === 1 ? backups[0] : backups }),
    ...(d.chance(0.3) && { delayedReplica }),
  };
  d.add("data", { of, writes: "10/s", ...copies, ...d.sometimes({ size: "20MB", copyRate: "1MB/s" }) });
  const atSeconds = d.integer(130, 300);
  d.add("failures", {
    kind: "dataDamage",
    scope: { data: of },
    at: `${atSeconds}s`,
    ...(d.chance(0.8) && { unnoticedFor: d.pick(["20s", "20m", "10d"]) }),
    ...(d.chance(0.3) && { destroysBackups: true }),
  });
  const restore = { restoreData: { of, in: d.pick(["east", "metro"]) } };
  if (Object.keys(copies).length > 0 && d.chance(0.85))
    d.add("actors", { name: "restore-vault", at: `${atSeconds + d.integer(5, 120)}s`, do: [restore] });
  return of;
}

function backupOf(d: Draft): Mapping {
  return {
    every: d.pick(["2m", "1d"]),
    in: d.pick(d.centres),
    restore: d.pick(["20s", "60s"]),
    ...d.sometimes({ retention: d.pick(["1d", "7d", "30d"]) }),
    ...d.sometimes({ protected: d.chance(0.5) }),
    ...d.sometimes({ pointInTime: { archiveEvery: "1m", replay: "30s" } }),
  };
}

function addApplication(d: Draft, hasSpare: boolean): string {
  const replicas = d.integer(2, 3) + Number(hasSpare);
  const { subject: of, spec, pod, selector: labelSelector } = d.addWorkload("StatefulSet", "vault", replicas);
  const topologyKey = "topology.kubernetes.io/zone";
  pod.topologySpreadConstraints = [
    { maxSkew: 1, topologyKey, whenUnsatisfiable: "ScheduleAnyway", labelSelector },
  ];
  spec.podManagementPolicy = "Parallel";
  d.add("applications.rules", { of, ...d.pick(RULES) });
  return of;
}

function addExternal(d: Draft, hasSpare: boolean): string {
  d.add("external", { name: "vault", service: VAULT_SERVICE, failover: "20s", ...placesOf(d, hasSpare) });
  return "external/vault";
}

function addStorage(d: Draft, hasSpare: boolean): string {
  const provisioner = "csi.array.example.com";
  d.addObject("storage.k8s.io/v1", "StorageClass", { name: "vault", namespace: undefined }, { provisioner });
  d.add("storage", { class: "vault", ...placesOf(d, hasSpare) });
  const claim = {
    storageClassName: "vault",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  d.addWorkload("StatefulSet", "vault", 1).spec.volumeClaimTemplates = [
    { metadata: { name: "data" }, spec: claim },
  ];
  return "storageclass/vault";
}

function placesOf(d: Draft, hasSpare: boolean): Mapping {
  const isStandby = d.chance(0.5);
  return {
    centres: hasSpare && !isStandby ? ["east", "west"] : ["east"],
    replication: { mode: d.pick(["sync", "semiSync", "async"]) },
    ...(hasSpare && isStandby && { standby: { centres: ["west"], lag: "5s" } }),
  };
}

export const DAMAGED_DATA = {
  damagedData: { chance: 0.08, centres: 2, exceptSeeds: [1, 7, 11, 136], apply: addDamagedData },
};

/** The inputs of the fixes for workloads with one pod, and for their storage. fix-cases.ts includes them. */
import type { FixName } from "../../src/remedies/list/remedy.ts";
import type { FixCase } from "./fix-cases.ts";
import { restoredStore, statedStore } from "./setting-designs.ts";
import * as store from "./store-designs.ts";

type Fields = Record<string, unknown>;

export const DEPLOYMENT = "deployment/shop/db";
const CLASS = "storageclass/data";
const ZONE_LOST = store.lost({ centre: "a" });

export const VOLUMES = {
  "a claim": [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
  "an emptyDir": [{ name: "data", emptyDir: {} }],
  "no volume": undefined,
};

/** A Deployment with one pod, its Service, and the claim that it may use. */
export function deployment(container: Fields, volumes: readonly Fields[] | undefined): Fields[] {
  const labels = { app: "db" };
  const containers = [volumes ? container : { ...container, volumeMounts: undefined }];
  const template = { metadata: { labels }, spec: { containers, volumes } };
  return [
    store.object("apps/v1", "Deployment", "db", {
      spec: { strategy: { type: "Recreate" }, selector: { matchLabels: labels }, template },
    }),
    store.object("v1", "Service", "db", { spec: { selector: labels, ports: [{ port: 5432 }] } }),
    store.object("v1", "PersistentVolumeClaim", "data", {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    }),
  ];
}

function caseOf(objects: readonly Fields[], subject: string, spec: Fields = {}): FixCase {
  return { scenario: store.scenario(objects, { ...ZONE_LOST, ...spec }), subject };
}

const external = (entry: object): FixCase => ({ scenario: store.external(entry), subject: "external/db" });
const ONE_MEMBER = store.statefulSet(1, [store.container("postgres:17")]);
const MIRRORED = { storage: [{ class: "data", centres: ["a", "b"] }] };
const FILES = deployment(store.container("example/wiki:1"), VOLUMES["a claim"]);

export const ONE_POD_CASES = {
  replicatedStore: {
    "a StatefulSet": caseOf(ONE_MEMBER, store.DB),
    "a runbook with a restore": { scenario: restoredStore(ONE_MEMBER), subject: store.DB },
    "a stated profile": { scenario: statedStore("patroni"), subject: store.DB },
    "a Deployment": caseOf(deployment(store.container("mysql:8"), VOLUMES["a claim"]), DEPLOYMENT),
  },
  spanningStorage: {
    files: caseOf(FILES, DEPLOYMENT),
    "a StatefulSet": caseOf(ONE_MEMBER, store.DB),
    "an emptyDir": caseOf(deployment(store.container("example/wiki:1"), VOLUMES["an emptyDir"]), DEPLOYMENT),
  },
  moreStorageZones: { "a mirror": caseOf(ONE_MEMBER, CLASS, MIRRORED) },
  nearStorage: {
    "a mirror": {
      ...caseOf(ONE_MEMBER, store.DB, MIRRORED),
      cause: { facts: { storage: { of: CLASS, reason: "noAccess" } } },
    },
  },
  anyServerNode: {
    "a selector": caseOf(store.longhorn("3", { shareManagerNodeSelector: "role:nfs" }), CLASS),
  },
  ownedPod: {
    "a bare pod": caseOf(
      [
        store.object(
          "v1",
          "Pod",
          "db",
          { spec: { containers: [{ name: "web", image: "web" }] } },
          { app: "db" },
        ),
        ...FILES.filter(({ kind }) => kind === "Service"),
      ],
      "pod/shop/db",
    ),
  },
  placedFailover: {
    RDS: external({ preset: "rds-multi-az", centres: ["a", "b"] }),
    "a measured time": external({ centres: ["a", "b"], failover: "3m" }),
  },
  shorterLag: {
    "a standby": external({ centres: ["a", "b"], failover: "30s", standby: { centres: ["far"], lag: "5m" } }),
  },
  moreBandwidth: {
    "a link": caseOf(store.spilo(), store.DB, {
      topology: { ...store.TWO_SITES, links: [{ between: ["a", "far"], bandwidth: "100Mbit/s" }] },
    }),
  },
  strictReplication: {
    "a runbook": caseOf(store.spilo("synchronous_mode_strict: true"), store.DB, {
      actors: [{ name: "on-call", at: "5m", do: [{ relaxReplication: { of: store.DB } }] }],
    }),
  },
} satisfies Partial<Record<FixName, Record<string, FixCase>>>;

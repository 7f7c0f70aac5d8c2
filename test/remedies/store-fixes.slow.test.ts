/** `--try-fixes` finds the changes with which stores with an ordinary mistake survive the loss of each centre. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import {
  client,
  cloudNativePg,
  container,
  DB,
  kafka,
  longhorn,
  mongoDb,
  redis,
  rpo,
  rto,
  scenario as scenarioOfStore,
  statefulSet,
  storageClass,
  strimzi,
} from "./store-designs.ts";

const EACH_CENTRE_LOST = {
  replications: 3,
  warmUp: "2m",
  horizon: "8m",
  failures: [{ name: "lost", kind: "power", scope: { eachCentre: true }, at: "2m", separateRuns: true }],
};
const scenario: typeof scenarioOfStore = (objects, spec) =>
  scenarioOfStore(objects, { ...EACH_CENTRE_LOST, ...spec });

const data = [{ of: DB, writes: "50/s" }];
const KAFKA = { service: "db-kafka-bootstrap", objectives: [rto("3m", "statefulset/shop/db-broker")] };
const POSTGRES = { service: "db-rw", data, objectives: [rto("3m"), rpo("0s")] };
const external = (entry: object) => ({
  external: [{ name: "db", service: "shop/db", ...entry }],
  objectives: [rto("5m", "external/db")],
});

const DESIGNS: Readonly<Record<string, readonly [scenario: string, changes: readonly string[]]>> = {
  "one instance of CloudNativePG": [
    scenario(cloudNativePg({ instances: 1 }), POSTGRES),
    ["shop/db: postgresql.synchronous to any 1, required, instances 1 -> 3"],
  ],
  "a CloudNativePG that waits for both replicas": [
    scenario(cloudNativePg({ postgresql: { synchronous: { method: "any", number: 2 } } }), POSTGRES),
    ["shop/db: postgresql.synchronous to any 1, required"],
  ],
  "an operator with one pod": [
    scenario(
      [
        ...cloudNativePg({ postgresql: { synchronous: { method: "any", number: 1 } } }),
        client({}, "ghcr.io/cloudnative-pg/cloudnative-pg:1.28.0"),
      ],
      POSTGRES,
    ),
    ["shop/app: replicas 1 -> 2, spread over zones and nodes"],
  ],
  "a Sentinel quorum of all": [
    scenario(redis("--appendonly yes", { REDIS_SENTINEL_QUORUM: "3" }), {
      data: [{ of: DB, cache: true }],
      objectives: [rto("3m")],
    }),
    ["shop/db: quorum 3 -> 2 of 3"],
  ],
  "a topic with one replica": [
    scenario(strimzi({ "default.replication.factor": 3, "min.insync.replicas": 2 }, { replicas: 1 }), KAFKA),
    ["shop/db-broker: replication factor 1 -> 3"],
  ],
  "brokers without racks": [
    scenario(strimzi({ "default.replication.factor": 3, "min.insync.replicas": 2 }, undefined, 6), KAFKA),
    ["shop/db-broker: rack awareness by zone"],
  ],
  "one replica of the consumers' offsets": [
    scenario(
      kafka({ KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: "3", KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: "1" }),
      { objectives: [rto("3m")] },
    ),
    ["shop/db: replication factor 1 -> 3, min.insync.replicas 1 -> 2"],
  ],
  "RDS in one zone": [
    scenario([], external({ preset: "rds-multi-az", centres: ["a"] })),
    ["external db: centres a -> a+b (rds-multi-az)"],
  ],
  "a mirror without a witness": [
    scenario([], external({ centres: ["a", "b"], election: "quorum", failover: "30s" })),
    ["external db: a witness in c"],
  ],
  "a long DNS cache": [
    scenario([], external({ preset: "rds-multi-az", centres: ["a", "b"], dnsTtl: "10m" })),
    ["external db: dnsTtl 10m -> 5s"],
  ],
  "a Longhorn volume with one replica": [
    scenario(longhorn("1"), { horizon: "25m", objectives: [rto("20m")] }),
    [
      "StorageClass data: numberOfReplicas 1 -> 2",
      "Longhorn: node-down-pod-deletion-policy: delete-both-statefulset-and-deployment-pod",
    ],
  ],
  "a client with acks=1": [
    scenario(
      [
        ...kafka({ KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: "3", KAFKA_CFG_MIN_INSYNC_REPLICAS: "2" }),
        client({ BOOTSTRAP_SERVERS: "db:5432", PRODUCER_PROPERTIES: "acks=1\n" }),
      ],
      { data, objectives: [rto("3m"), rpo("0s")] },
    ),
    ["shop/db: acks=all for its clients"],
  ],
  "mirrored storage without a witness": [
    scenario([storageClass("csi.example.com"), ...statefulSet(3, [container("example/app:1")])], {
      storage: [
        { class: "data", centres: ["a", "b"], election: "quorum", failover: "20s", access: "anywhere" },
      ],
      objectives: [rto("3m")],
    }),
    ["StorageClass data: a witness in c"],
  ],
  "a MongoDB with an arbiter": [
    scenario([mongoDb], { service: "db-svc", data, objectives: [rto("3m"), rpo("0s")] }),
    ["shop/db: members 2 -> 3, arbiters 1 -> 0"],
  ],
};

/** These changes add pods, whose placement decides whether they suffice. Only they get a challenge. */
const PLACING = ["one instance of CloudNativePG", "an operator with one pod"];

let workspace: Workspace;
beforeAll(() => {
  workspace = new Workspace();
});
afterAll(() => workspace.remove());
limitSamples(15, { afterHistory: 10 });

it.each(Object.entries(DESIGNS))("fixes %s", async (name, [text, changes]) => {
  const folder = name.replace(/\W+/g, "-");
  const file = workspace.write(`${folder}.yaml`, text);
  const isChallenged = PLACING.includes(name);
  const flags = ["--try-fixes", "--json", ...(isChallenged ? [] : ["--no-challenge"])];
  const { stdout, stderr } = await workspace.inProcess("run", file, ...flags, "--out", folder);
  expect(stdout, stderr).not.toBe("");
  const { solution } = JSON.parse(stdout).answer.improvements;
  expect(solution?.label).toBe(isChallenged ? "PASS" : "MET");
  expect(solution.changes.map(({ text: change }: { text: string }) => change)).toEqual(changes);
});

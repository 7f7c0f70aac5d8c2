/** The fixes for stores and storage edit a setting where it is stated, and the edited files give the intended model. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";
import { HOUR, MINUTE, SECOND } from "../../src/base/units/time.ts";
import { mean } from "../../src/engine/variates.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import { Workspace } from "../app/cli/harness.ts";
import { candidatesIn } from "./situations.ts";
import {
  BOOTSTRAP,
  backedUp,
  client,
  cloudNativePg,
  container,
  crunchy,
  DB,
  external,
  kafka,
  LONGHORN_PLACES,
  longhorn,
  lost,
  pair,
  partitionFacts,
  RDS,
  redis,
  scenario,
  site,
  spilo,
  statefulSet,
  storageClass,
  strimzi,
  zalando,
} from "./store-designs.ts";

const NOTHING = { candidates: [], obstacles: [] };
const ONLY_AN_OBSTACLE = { candidates: [], obstacles: expect.arrayContaining([expect.any(String)]) };
const RULE = "applications.rules.0";

const workspace = new Workspace();
afterAll(() => workspace.remove());

function proposals(fix: FixName, text: string, subject = DB, facts: CauseFacts = {}) {
  return candidatesIn(workspace, text, { fix, subject, cause: { facts } });
}

/** Applies the first alternative, and checks that it has a cost and is not proposed a second time. */
async function fixed(...args: Parameters<typeof proposals>) {
  const { candidates, obstacles, wanted } = await proposals(...args);
  expect(obstacles).toEqual([]);
  const { candidate, alternative, proposed } = present(candidates[0], "the fix applies");
  const [change, edited] = [present(proposed.get(0), "the first proposal applies"), candidate.files];
  expect(candidate.with(wanted, alternative)).toBeUndefined();
  expect(change.caveats).toHaveLength(1);
  const { model } = (await edited.compile()).compiled;
  const fields = Object.fromEntries(
    change.edits.flatMap((edit) =>
      edit.op === "create" ? [] : [[edit.path.slice(1).join("."), edit.op === "set" ? edit.value : null]],
    ),
  );
  const isInRule = Object.keys(fields).some((path) => path.startsWith(RULE));
  return { ...change, edited, model, fields, isInRule, store: model.applications?.[0] };
}

describe("replication", () => {
  it("makes a CloudNativePG Cluster synchronous, and removes the older fields", async () => {
    const { fields, store } = await fixed(
      "syncReplication",
      scenario(cloudNativePg({ maxSyncReplicas: 0 }), { service: "db-rw" }),
    );
    expect(fields).toEqual({
      "postgresql.synchronous.method": "any",
      "postgresql.synchronous.number": 1,
      "postgresql.synchronous.dataDurability": "required",
      "postgresql.synchronous.failoverQuorum": true,
      maxSyncReplicas: null,
    });
    expect(store?.replication).toMatchObject({ confirmations: 1, timeoutUs: Infinity, promoteAsync: false });
  });

  it("gives an operator before 1.28 no failoverQuorum", async () => {
    const objects = [
      ...cloudNativePg({ instances: 2 }),
      client({}, "ghcr.io/cloudnative-pg/cloudnative-pg:1.26.1"),
    ];
    const { fields } = await fixed("syncReplication", scenario(objects, { service: "db-rw" }));
    expect(fields["postgresql.synchronous.dataDurability"]).toBe("required");
    expect(fields).not.toHaveProperty(["postgresql.synchronous.failoverQuorum"]);
  });

  const patroni = [
    ["Spilo's configuration", scenario(spilo("synchronous_mode: false")), DB],
    ["a Spilo without one", scenario(spilo()), DB],
    ["Zalando's resource", scenario([zalando]), DB],
    ["Crunchy's resource", scenario([crunchy], { service: "db-primary" }), `${DB}-a`],
  ];
  it.each(patroni)("sets Patroni's strict mode, failsafe mode and timers in %s", async (_, text, subject) => {
    const all = [
      await fixed("syncReplication", text, subject),
      await fixed("failsafe", text, subject),
      await fixed("fasterFailover", text, subject),
    ];
    expect(all.map(({ isInRule }) => isInRule)).toEqual([false, false, false]);
    expect(all.map(({ store }) => store)).toMatchObject([
      { replication: { confirmations: 1, timeoutUs: Infinity } },
      { failsafe: true },
      { lock: { ttlUs: 20 * SECOND, loopUs: 5 * SECOND } },
    ]);
    // Patroni requires loop_wait + 2 × retry_timeout ≤ ttl.
    expect(JSON.stringify(all[2]?.fields)).toMatch(/retry_timeout\W+7\b/);
  });

  it("sets quorum commit, except in Zalando's resource", async () => {
    const { store } = await fixed("quorumCommit", scenario(spilo("synchronous_mode: true")));
    expect(store?.replication).not.toHaveProperty("replacementUs");
    expect(await proposals("quorumCommit", scenario([zalando]))).toMatchObject(ONLY_AN_OBSTACLE);
  });

  it("edits the manifests and a rule that overrides them", async () => {
    const applications = { rules: [{ of: DB, replication: { mode: "async" } }] };
    const { fields, manualSteps } = await fixed("syncReplication", scenario([zalando], { applications }));
    expect(fields).toMatchObject({ "patroni.synchronous_mode": true, [`${RULE}.replication.mode`]: "sync" });
    expect(manualSteps).toEqual([]);
  });

  it("gives Bitnami's PostgreSQL its variables", async () => {
    const { store, isInRule } = await fixed(
      "syncReplication",
      scenario(pair("bitnami/postgresql:17", "POSTGRESQL_REPLICATION_MODE")),
    );
    expect([store?.replication.confirmations, isInRule]).toEqual([1, false]);
  });

  it("names the setting that must match if only the rule can be edited", async () => {
    const { manualSteps, isInRule } = await fixed(
      "syncReplication",
      scenario(pair("bitnami/mysql:8.4", "MYSQL_REPLICATION_MODE")),
    );
    expect([manualSteps, isInRule]).toEqual([
      [expect.stringMatching(/^Change rpl_semi_sync_source_enabled.*only in the scenario/)],
      true,
    ]);
  });

  it("changes a client's acks, but not those in a comment", async () => {
    const app = client({ BOOTSTRAP_SERVERS: "db:5432", PRODUCER: "# acks=0\nacks=1\n" });
    const { fields, store } = await fixed("confirmedWrites", scenario([...kafka({}), app]));
    expect(Object.values(fields)).toEqual(["# acks=0\nacks=all\n"]);
    expect(store?.unreplicatedUs).toBeUndefined();
  });

  it("shows no credential of an edited text", async () => {
    const app = client({ BOOTSTRAP_SERVERS: "db:5432", PRODUCER: "sasl.password=hunter2\nacks=1\n" });
    const { edited } = await fixed("confirmedWrites", scenario([...kafka({}), app]));
    expect(edited.fieldEdits()).toMatchObject([{ from: "***", to: "***" }]);
  });
});

describe("failovers", () => {
  it("ends the smart shutdown of CloudNativePG", async () => {
    const { fields } = await fixed("smartShutdown", scenario(cloudNativePg(), { service: "db-rw" }));
    expect(fields).toEqual({ smartShutdownTimeout: 0 });
  });

  it.each([
    ["minReplicasToWrite", redis("--appendonly yes"), ["--appendonly yes --min-replicas-to-write 1"]],
    ["minReplicasToWrite", redis("--min-replicas-to-write 0"), ["--min-replicas-to-write 1"]],
    [
      "redisQuorum",
      redis("--min-replicas-to-write 2", { REDIS_SENTINEL_QUORUM: "3" }),
      ["--min-replicas-to-write 1", "2"],
    ],
    ["fasterFailover", redis("", { REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS: "60000" }), ["40000"]],
  ] as const)("applies %s to the variables of Redis", async (name, objects, values) => {
    expect(Object.values((await fixed(name, scenario(objects))).fields)).toEqual(values);
  });

  const ruled = (rule: object) =>
    scenario(statefulSet(3, [container("store:1")]), { applications: { rules: [{ of: DB, ...rule }] } });
  it.each([
    { profile: "nats" },
    { profile: "consul", configuration: { multiplier: 1 } },
    { profile: "patroni", configuration: { ttl: "20s", loopWait: "5s", retryTimeout: "5s" } },
    { profile: "patroni", detection: "15s" },
  ])("does not shorten the detection of %j, which is at its limit", async (rule) => {
    expect(await proposals("fasterFailover", ruled(rule))).toMatchObject(ONLY_AN_OBSTACLE);
  });

  it.each([
    ["patroni", 20],
    ["consul", 16],
  ])("shortens a stated detection of %s from 24 s to %d s", async (profile, seconds) => {
    const { store } = await fixed("fasterFailover", ruled({ profile, detection: "24s" }));
    expect(store && mean(store.detectionUs)).toBe(seconds * SECOND);
  });

  it("starts the pods in parallel", async () => {
    expect((await fixed("parallelStart", scenario(spilo()))).fields).toEqual({
      podManagementPolicy: "Parallel",
    });
  });
});

describe("Kafka", () => {
  it("lowers min.insync.replicas for the brokers and their topics", async () => {
    const config = { "min.insync.replicas": 3, "transaction.state.log.min.isr": 2 };
    const objects = strimzi(config, { replicas: 3, config: { "min.insync.replicas": "3" } });
    const { fields } = await fixed(
      "partitions",
      scenario(objects, BOOTSTRAP),
      `${DB}-broker`,
      partitionFacts(3, 3, { minInSync: 2 }),
    );
    expect(fields).toEqual({ "kafka.config.min.insync.replicas": 2, "config.min.insync.replicas": 2 });
  });

  it("raises each factor that is too low, to 3 if there are three brokers", async () => {
    const env = {
      KAFKA_CFG_DEFAULT_REPLICATION_FACTOR: "1",
      KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: "1",
      KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "3",
    };
    const { fields } = await fixed(
      "partitions",
      scenario(kafka(env)),
      DB,
      partitionFacts(1, 1, { factor: 2 }),
    );
    expect(Object.values(fields)).toEqual(["3", "3"]);
  });

  it("never leaves one in-sync replica where there were two", async () => {
    const text = scenario(kafka({ KAFKA_CFG_MIN_INSYNC_REPLICAS: "2" }));
    const all = await proposals("partitions", text, DB, partitionFacts(3, 2, { minInSync: 1 }));
    expect(all).toMatchObject(ONLY_AN_OBSTACLE);
  });
});

describe("external services and backups", () => {
  it("gives a single instance its product's standby, at twice the price", async () => {
    const { fields } = await fixed("placedReplicas", external({ ...RDS, price: 0.35 }), "external/db");
    expect(fields).toEqual({ "external.0.centres": ["a", "b"], "external.0.price": 0.7 });
  });

  it("needs a standby elsewhere for the loss of the region", async () => {
    const text = external(RDS, lost({ site: "eu" }));
    expect(await proposals("placedReplicas", text, "external/db")).toMatchObject(NOTHING);
    expect((await fixed("standby", text, "external/db")).summary).toBe("a standby in far");
  });

  const fourZones = { sites: [site("eu", "a", "b", "c", "d"), site("us", "far")] };
  it.each([
    ["rds-multi-az-cluster", { site: "eu" }, undefined],
    ["rds-multi-az-cluster", { centre: "a" }, ["b"]],
    ["aurora", { centre: "a" }, ["far"]],
    ["cloud-sql", { site: "eu" }, ["far"]],
  ])("gives %s under the loss of %j a standby in %j", async (preset, scope, centres) => {
    const text = external({ preset, centres: ["a"] }, { topology: fourZones, ...lost(scope) });
    expect(await proposals("standby", text, "external/db")).toMatchObject(
      centres
        ? { candidates: [{ candidate: { files: { edits: [{ value: { centres } }] } } }] }
        : ONLY_AN_OBSTACLE,
    );
  });

  it("changes a mode, a TTL and a lifetime only if the scenario states them", async () => {
    const traffic = [{ service: "shop/db", from: { eu: "1/s" }, connectionLifetime: "30m" }];
    const own = { centres: ["a", "b"], failover: "30s", replication: { mode: "sync" }, dnsTtl: "5m" };
    for (const [name, value] of [
      ["semiSync", "semiSync"],
      ["dnsTtl", "5s"],
      ["connectionLifetime", "30s"],
    ] as const) {
      const { fields } = await fixed(name, external(own, { workload: { traffic } }), "external/db");
      expect(Object.values(fields)).toEqual([value]);
      expect(await proposals(name, external({ ...RDS, centres: ["a", "b"] }), "external/db")).toMatchObject(
        NOTHING,
      );
    }
  });

  it("backs up as often as the RPO needs, down to 5m", async () => {
    const { store } = await fixed("backupInterval", backedUp("90m", { site: "eu" }));
    expect(store?.recovery?.backups?.[0]?.everyUs).toBe(HOUR);
    expect(await proposals("backupInterval", backedUp("1m", { site: "eu" }))).toMatchObject(ONLY_AN_OBSTACLE);
  });

  it.each([
    ["1h", 30],
    ["70m", 30],
    ["75m", 60],
    ["10m", 5],
  ])("leaves a margin to an RPO of %s, with a backup every %d minutes", async (atMost, minutes) => {
    const { store } = await fixed("backupInterval", backedUp(atMost, { site: "eu" }));
    expect(store?.recovery?.backups?.[0]?.everyUs).toBe(minutes * MINUTE);
  });

  it("moves a backup only out of a lost site", async () => {
    expect((await fixed("backupPlace", backedUp("1h", { site: "eu" }))).summary).toBe("backup.in a -> far");
    expect(await proposals("backupPlace", backedUp("1h", { centre: "a" }))).toMatchObject(NOTHING);
  });
});

describe("volumes", () => {
  it.each(LONGHORN_PLACES)("sets Longhorn's deletion policy in %s", async (place, objects, spec) => {
    const { model, edits } = await fixed("longhornRelease", scenario([...longhorn("3"), ...objects], spec));
    expect(edits.map(({ op }) => op)).toEqual([place === "a new Setting" ? "create" : "set"]);
    expect(model.objects.find((object) => object.kind === "StorageClass")?.productSettings).toEqual({
      nodeDownPodDeletionPolicy: "delete-both-statefulset-and-deployment-pod",
    });
  });

  it("turns on the fast failover of Longhorn's NFS servers", async () => {
    const { model } = await fixed("longhornFailover", scenario(longhorn("3")), "storageclass/data");
    expect(model.objects.find((object) => object.kind === "StorageClass")?.productSettings).toEqual({
      rwxVolumeFastFailover: true,
    });
  });

  it("binds volumes late", async () => {
    const text = scenario([storageClass("ebs.csi.aws.com", { volumeBindingMode: "Immediate" }), ...spilo()]);
    expect(Object.values((await fixed("lateBinding", text, "storageclass/data")).fields)).toEqual([
      "WaitForFirstConsumer",
    ]);
  });

  it("replaces the emptyDir of a database with a claim of its size", async () => {
    const volumes = [{ name: "data", emptyDir: { sizeLimit: "5Gi" } }];
    const { fields } = await fixed(
      "claim",
      scenario(statefulSet(1, [container("postgres:17")], { volumes })),
    );
    expect(fields).toMatchObject({
      "template.spec.volumes.0": null,
      "volumeClaimTemplates.0": {
        metadata: { name: "data" },
        spec: { resources: { requests: { storage: "5Gi" } } },
      },
    });
  });
});

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { unconditional } from "../../../src/base/assumption.ts";
import type { ScenarioModel } from "../../../src/cluster/model/model.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { company } from "../../outages/company.ts";
import { harmfulSettingsIn } from "../../simplifications/evidence.ts";
import { accepting, client, DB, lose, measured, STORE_FACTS, store } from "./stores.ts";

describe.each(Object.entries(STORE_FACTS))(
  "The fact of %s",
  (_, { objects, spec, field, denied, accepts, harms }) => {
    const compiled = (more = {}) => company(2, objects, { ...spec, ...more });
    const isListed = (more = {}) =>
      unconditional(compiled(more).assumptions).some((one) => one.field === field);

    it("does harm, unless the scenario denies it", () => {
      // A fact with steps of its own does its harm without a failure.
      const losses =
        spec && "actors" in spec
          ? [{ ...lose("a"), failures: [] }]
          : ["a", "b", "c"].map((zone) => lose(zone));
      const harm = (loss: object) =>
        measured(compiled(loss), harms) - measured(compiled({ ...loss, ...denied }), harms);
      expect(losses.some((loss) => harm(loss) > (harms === "rpo" ? 0.9 : 200))).toBe(true);
    });

    it("is listed with its field, unless it is denied or accepted", () => {
      expect([{}, denied, accepting(accepts)].map(isListed)).toEqual([true, false, false]);
    });
  },
);

describe("A reduced copy of the manifests", () => {
  it.each(Object.entries(STORE_FACTS))("has the fact of %s", (_, { objects }) => {
    const text = objects.map((one) => JSON.stringify(one)).join("\n---\n");
    const options = { warn: () => {}, onSource: () => {} };
    const input = withTexts(NO_FILES, "", [{ path: "-", text }]);
    const generated = generateScenario({ paths: ["-"], name: "db", out: "" }, input, options);
    if ("errors" in generated) throw new BadInput(generated.errors);
    const { compiled } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", generated.files));
    const summary = ({ model }: ScenarioModel) => [
      model.applications?.map(({ election, quorum, unreplicatedUs, readiness, partitions }) => [
        election,
        quorum,
        unreplicatedUs,
        readiness,
        partitions,
      ]),
      model.placedStores?.map(({ replication }) => replication),
    ];
    expect(summary(present(compiled, "it is valid"))).toEqual(summary(company(1, objects)));
  });
});

describe("The worse reading of a doubt", () => {
  const weak = { CONSISTENCY_LEVEL: "ALL" };

  it.each<[string, string, string, readonly object[], number?]>([
    ["repmgr", "synchronous_standby_names = 'ANY 2 (*)'", "standby_names", []],
    ["mongodb", "rs.initiate({members: [{votes: 0}]})", "votes=0", []],
    ["mongodb", "rs.initiate({members: [{priority: 0}, {priority: 0}]})", "priority=0", []],
    ["mongodb", "", "w=3", [...client("web", { DB_URL: "mongodb://db/?w=3" }), ...client("api", {})]],
    ["redis-replication", "min-replicas-to-write 2", "to-write=2", []],
    ["kafka", "--replication-factor 1", "a topic", []],
    ["rabbitmq", "default_queue_type = classic", "classic", []],
    ["rabbitmq", "quorum_queue.initial_cluster_size = 2", "size 2", []],
    ["nats", "stream add --replicas 1", "replicas=1", []],
    ["elasticsearch", "number_of_replicas: 0", "replicas=0", []],
    ["elasticsearch", "wait_for_active_shards: all", "active_shards", []],
    ["elasticsearch", "discovery.seed_hosts: db", "awareness", [], 6],
    ["cassandra", "replication_factor: 2", "factor 2", []],
    ["cassandra", "endpoint_snitch: SimpleSnitch", "SimpleSnitch", [], 6],
    ["cassandra", "", "consistency=ALL", [...client("web", weak), ...client("api", {})]],
    ["cassandra", "", "consistency=ALL", client("web", weak), 6],
    ["cassandra", "", "EACH_QUORUM", client("web", { CONSISTENCY: "EACH_QUORUM" }), 6],
    ["cockroachdb", "num_replicas = 1", "num_replicas", []],
    ["cockroachdb", "--join db", "locality", [], 6],
    ["ingesters", "replication_factor: 2", "factor=2", []],
    ["zookeeper", "a:2888:3888 b:2888:3888 c:2888:3888:observer", "observers", []],
    ["etcd", "", "address of db-0", client("web", { DB_HOST: "http://db-0.db:80" })],
  ])(
    "in %s with %j (%s) fails the requests that the first reading serves",
    (profile, text, name, others, replicas = 3) => {
      const compiled = (...more: object[]) =>
        company(2, [...store("db:1", [text], replicas).map(headless), ...others], {
          ...lose("c"),
          applications: {
            rules: [{ of: DB, profile, ...(profile.startsWith("re") && { primaryIn: ["a"] }) }, ...more],
          },
        });
      const doubtIn = (version: ScenarioModel) =>
        harmfulSettingsIn(version).find((finding) => finding.worse && finding.setting.includes(name));
      const first = compiled();
      const { of, worse, harms } = present(doubtIn(first), "it is a doubt");
      const second = compiled({ of, ...worse });
      expect(harms).toBe("requests");
      expect(measured(second, "requestsLost")).toBeGreaterThan(measured(first, "requestsLost") + 100);
      expect(doubtIn(second)).toBeUndefined();
    },
  );

  const headless = (object: object): object => {
    const { kind, spec } = object as { kind: string; spec: object };
    return kind === "Service" ? { ...object, spec: { ...spec, clusterIP: "None" } } : object;
  };

  it.each<[string, readonly object[], object, object]>([
    [
      "patroni",
      [...store("db:1", [], 2), ...store("db:1", ["nofailover: true"], 1, "db-far")],
      {},
      { members: [{ role: "member" }, { role: "replica" }] },
    ],
    ["galera", [...store("db:1", [], 2), ...store("db:1", ["pc.weight=2"], 1, "db-big")], {}, { quorum: 3 }],
    ["redis-sentinel", store("db:1", ["sentinel monitor main db 6379 3"]), { stepDown: "5s" }, { quorum: 3 }],
    [
      "redis-cluster",
      [...store("db:1", []), ...store("db:1", ["cluster-replica-no-failover yes"], 3, "db-far")],
      {},
      { election: "none" },
    ],
    [
      "patroni",
      [...store("db:1", []), ...client("web", { PGOPTIONS: "synchronous_commit=off" }), ...client("api", {})],
      { replication: { mode: "sync", lag: "3s" } },
      { replication: { confirmations: 0, lagUs: 3_000_000 } },
    ],
  ])("changes the rule of %s", (profile, objects, own, change) => {
    const rule = { of: `${DB}*`, profile, ...own };
    const compiled = (...more: object[]) => company(2, objects, { applications: { rules: [rule, ...more] } });
    const { of, worse } = present(harmfulSettingsIn(compiled())[0], "it is a doubt");
    expect(compiled().model.applications?.[0]).not.toMatchObject(change);
    expect(compiled({ of, ...worse }).model.applications?.[0]).toMatchObject(change);
  });

  it("leaves the warning about the data of a shard without a replica", () => {
    const settings = harmfulSettingsIn(company(1, store("elasticsearch:8", ["number_of_replicas: 0"])));
    expect(settings.map(({ harms, worse }) => [harms, worse])).toEqual([
      ["requests", { tolerates: 0 }],
      ["data", undefined],
    ]);
  });
});

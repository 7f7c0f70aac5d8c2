import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { topicsOf } from "../../../src/cluster/applications/rules/model.ts";
import { partitionAdvice } from "../../../src/remedies/list/partitions.ts";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { DB, run, runUnpaired, scenarioText, service, workload } from "../../cluster/applications/harness.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { strimzi } from "../../scenario/applications/stores.ts";

const ZONE = "topology.kubernetes.io/zone";
const CONTROLLER = "statefulset/default/controller";

function brokers(replicas: number, container = {}, pod = {}) {
  const set = workload("db", []);
  const spec = { containers: [{ name: "main", image: "example", ...container }], ...pod };
  return { ...set, spec: { ...set.spec, replicas, template: { ...set.spec.template, spec } } };
}

/** `zones` has a letter for each broker. The controller and the users are in c. */
function kafka(
  zones: string,
  factor: number,
  minInSync: number,
  spec: object,
  rule = {},
  requests = {},
  simulate = runUnpaired,
) {
  const configuration = { "default.replication.factor": factor, "min.insync.replicas": minInSync };
  const roles = { [CONTROLLER]: "controller", [DB]: "replica" };
  const { result, metric, outageSeconds } = simulate([], {
    workload: {
      objects: [
        brokers(zones.length),
        workload("controller", ["c"]),
        workload("web", ["c"]),
        ...["db", "web"].map((app) => service(app, { app })),
      ],
      placement: [{ of: DB, nodes: [...zones].map((zone) => `${zone}-w-0`) }],
      traffic: ["db", "web"].map((name) => ({ service: name, from: { c: "10/s" } })),
      ...requests,
    },
    applications: { rules: [{ of: DB, profile: "kafka", roles, configuration, detection: "10s", ...rule }] },
    data: [{ of: DB, writes: "10/s" }],
    ...spec,
  });
  const lasting = result.causes?.find(({ ongoing }) => ongoing);
  return { result, outageSeconds, lasting, value: (name: string) => metric(name, CONTROLLER).value };
}

/** By default, 1,000 s of the run are left. */
const loss = (centre: string, more = {}) => ({ kind: "power", scope: { centre }, at: "200s", ...more });
const LOSE_A = { failures: [loss("a")] };
const BY_ZONE = { rackLabel: ZONE };

describe("Kafka's partitions", () => {
  it.each([
    ["aabb", 3, 2, BY_ZONE, 1 / 2, "from 3 to 4"],
    ["aabb", 4, 2, BY_ZONE, 0, ""],
    ["aabbcc", 3, 2, BY_ZONE, 0, ""],
    ["aabbcc", 3, 2, {}, 1 / 5, "set broker.rack"],
    ["aabbcc", 3, 2, { rackLabel: "topology.kubernetes.io/region" }, 1 / 5, "set broker.rack"],
    ["aaab", 3, 2, BY_ZONE, 1, "add brokers"],
    ["abc", 1, 2, {}, 1 / 3, "from 1 to 3"],
    ["abc", 1, 1, {}, 1 / 3, "from 1 to 2"],
  ])(
    "on %s, with %i replicas of which %i are needed and %j, refuse %d without a",
    (zones, factor, needed, rule, fraction, fix) => {
      const { outageSeconds, value, lasting } = kafka(zones, factor, needed, LOSE_A, rule);
      expect(Math.abs(outageSeconds() - 1000 * fraction)).toBeLessThan(10.1);
      expect(value("writesStopped")).toBeCloseTo(outageSeconds(), 1);
      expect(value("rpo") > 0).toBe(factor === 1);
      expect(lasting?.facts ? partitionAdvice(lasting.facts) : "").toContain(fix);
    },
  );

  it("wait for the farthest follower, and for a silent one until it is fenced", () => {
    const { outageSeconds, value } = kafka("abc", 3, 2, LOSE_A);
    expect(outageSeconds()).toBeCloseTo(10, 1);
    expect(value("writeLatency")).toBeCloseTo(20, 0);
  });

  it("wait for a follower behind a failed link until it leaves the in-sync replicas", () => {
    const cut = { failures: [{ kind: "linkDown", scope: { between: ["a", "b"] }, at: "200s" }] };
    expect(kafka("abc", 3, 2, cut).outageSeconds()).toBeCloseTo((37.5 * 2) / 3, 1);
    expect(kafka("abc", 3, 3, cut).outageSeconds()).toBeCloseTo((1000 * 2) / 3, 1);
  });

  it.each([{}, { load: [{ of: "statefulset/default/web", cpu: "1ms" }] }])(
    "fail reads only without a replica, with %j",
    (load) => {
      const reads = {
        calls: [{ from: "statefulset/default/web", to: "default/db", reads: "100%" }],
        ...load,
      };
      expect(kafka("abc", 3, 3, LOSE_A, {}, reads).outageSeconds("web")).toBeLessThan(11);
      expect(kafka("abc", 1, 1, LOSE_A, {}, reads).outageSeconds("web")).toBeCloseTo(333, -1.3);
    },
  );

  const ORDERS = { name: "orders", replicas: 3, minInSync: 2 };
  const LOGS = { name: "logs", replicas: 2, minInSync: 1 };

  it.each([[[ORDERS, LOGS]], [[LOGS, ORDERS]]])("fail as the worst of %j does", (topics) => {
    const { outageSeconds, lasting } = kafka("aabb", 4, 2, LOSE_A, { ...BY_ZONE, topics });
    expect(outageSeconds()).toBeCloseTo(505, -1);
    expect(lasting?.detail).toContain("topic orders");
    expect(partitionAdvice(lasting?.facts ?? {})).toContain("of topic orders from 3 to 4");
  });

  it.each([
    [3, { name: "__consumer_offsets", replicas: 1 }, /^raise offsets.topic.replication.factor from 1 to 3/],
    [
      3,
      { name: "__transaction_state", replicas: 2 },
      /^raise transaction.state.log.replication.factor from 2 to 3/,
    ],
    [
      3,
      { name: "__transaction_state", replicas: 3, minInSync: 3 },
      /^lower transaction.state.log.min.isr to 2$/,
    ],
    [1, ORDERS, /from 1 to 3.*auto.create.topics.enable=false$/],
    [1, { name: "logs", replicas: 1 }, /from 1 to 3.*partitions$/],
  ])("name the setting to edit, with a default factor of %i and %j", (factor, topic, advice) => {
    const { lasting } = kafka("abc", factor, 2, LOSE_A, { topics: [topic] });
    expect(partitionAdvice(lasting?.facts ?? {})).toMatch(advice);
  });

  it("fail reads and lose data by one topic, although another fails more writes", () => {
    const rule = { topics: [{ name: "scratch", replicas: 1 }] };
    const reads = { calls: [{ from: "statefulset/default/web", to: "default/db", reads: "100%" }] };
    const { outageSeconds, value } = kafka("abc", 3, 3, LOSE_A, rule, reads);
    expect(outageSeconds()).toBeCloseTo(1000, 0);
    expect(outageSeconds("web")).toBeCloseTo(333, -1.3);
    expect(value("rpo")).toBeGreaterThan(0);
  });

  it("do not elect a replica that was away while the last leader accepted writes", () => {
    const failures = [loss("a", { for: "100s" }), loss("b", { at: "250s" })];
    const { lasting, value } = kafka("ab", 2, 1, { failures });
    expect(lasting?.facts?.outage).toBe("partitionOffline");
    expect(value("rpo")).toBeGreaterThan(0);
  });

  it("do not wait for a broker that is drained, but refuse writes if they need it", () => {
    const actors = [{ name: "drain", at: "200s", do: [{ drain: { centre: "a" } }] }];
    expect(kafka("abc", 3, 2, { actors }).outageSeconds()).toBe(0);
    expect(kafka("abc", 3, 3, { actors }).outageSeconds()).toBeGreaterThan(0);
  });

  it("give no replica to a broker that is added later", () => {
    const actors = [{ name: "grow", at: "130s", do: [{ scale: { of: DB, replicas: 6 } }] }];
    expect(kafka("ab", 2, 2, { ...LOSE_A, actors }).outageSeconds()).toBeCloseTo(1000, 0);
  });
});

describe("Kafka's settings", () => {
  const read = (
    objects: object[],
    spec: object = { applications: { rules: [{ of: DB, profile: "kafka" }] } },
  ) => compiledOf(scenarioText(objects, spec)).model.applications?.[0]?.partitions;

  it.each([
    ["", 3, 1, ZONE],
    ["KAFKA_CFG_DEFAULT_REPLICATION_FACTOR=4 KAFKA_MIN_INSYNC_REPLICAS=2", 4, 2, undefined],
    [
      "default.replication.factor=2 other.min.insync.replicas=2 broker.rack=r1 broker.rack=r1",
      2,
      1,
      undefined,
    ],
    ["default.replication.factor=2 broker.rack=r1 broker.rack=r10", 2, 1, ZONE],
  ])("are read from '%s'", (text, ...expected) => {
    const { factor, minInSync, rackLabel } = read([brokers(4, { args: [text] })]) ?? {};
    expect([factor, minInSync, rackLabel]).toEqual(expected);
  });

  it("include a rack that an init container sets", () => {
    const initContainers = [{ name: "init", image: "example", args: ['set "broker.rack" "$rack"'] }];
    expect(
      read([brokers(4, { args: ["default.replication.factor=3"] }, { initContainers })])?.rackLabel,
    ).toBe(ZONE);
  });

  it("include the internal topics in `check`, which omits the other facts", () => {
    const objects = [brokers(3, { args: ["offsets.topic.replication.factor=2"] })];
    const text = scenarioText(objects, { applications: { rules: [{ of: DB, profile: "kafka" }] } });
    const from = { readFile: () => text, list: () => undefined };
    const { compiled } = compile(
      present(parseScenario("scenario.yaml", from).scenario, "it is valid"),
      from,
      { omitsFacts: true },
    );
    expect(compiled?.model.applications?.[0]?.partitions?.others).toEqual([
      { topic: "__consumer_offsets", factor: 2, minInSync: 1 },
    ]);
  });

  const NAMES_PROFILE = { applications: { rules: [{ of: "statefulset/default/k-p", profile: "kafka" }] } };
  const DECLARED = ["t3 3/2", "t2 2/2"];

  it.each<[object, object, string[]]>([
    [{}, {}, DECLARED],
    [{}, NAMES_PROFILE, DECLARED],
    [{ "default.replication.factor": 1 }, {}, ["defaults 1/1", ...DECLARED]],
    [{ "default.replication.factor": 1, "auto.create.topics.enable": false }, {}, DECLARED],
    [{ "offsets.topic.replication.factor": 1 }, {}, [...DECLARED, "__consumer_offsets 1/1"]],
    [{ "transaction.state.log.min.isr": 3 }, {}, [...DECLARED, "__transaction_state 3/3"]],
  ])("have every KafkaTopic, with %j and %j", (config, spec, expected) => {
    const topics = [3, 2].map((replicas) => ({ name: `t${replicas}`, replicas }));
    const partitions = present(
      read(strimzi({ "min.insync.replicas": 2, ...config }, topics), spec),
      "it is a Kafka",
    );
    expect(
      topicsOf(partitions).map(
        ({ topic = "defaults", factor, minInSync }) => `${topic} ${factor}/${minInSync}`,
      ),
    ).toEqual(expected);
    expect(partitions.assumed).toEqual([]);
  });
});

describe("a broker that has left the in-sync replicas", () => {
  const between = { between: ["a", "b"] };

  it.each([
    ["behind a cut link", [{ kind: "linkDown", scope: between, at: "130s" }]],
    [
      "however often it restarts",
      [loss("b", { at: "130s", for: "100s" }), loss("b", { at: "500s", for: "20s" })],
    ],
  ])("cannot replace its leader, %s", (_, earlier) => {
    const { lasting, value } = kafka("abc", 2, 1, { failures: [...earlier, loss("a")] });
    expect([lasting?.facts?.outage, value("rpo") > 0]).toEqual(["partitionOffline", true]);
  });

  it("has not recovered while a lossy link keeps taking it out", () => {
    const { result } = kafka(
      "abc",
      3,
      1,
      {
        failures: [{ kind: "slow", scope: between, loss: "40%", at: "200s" }],
      },
      {},
      {},
      run,
    );
    expect(result.outages?.length).toBeGreaterThan(2);
    const rto = result.metrics.find(({ metric, of }) => metric === "rto" && of === DB);
    expect([rto?.censored, (rto?.value ?? 0) > 600]).toEqual([true, true]);
  });

  it("leaves the write latency open if partitions refuse writes", () => {
    const objectives = [{ metric: "writeLatencyMax", of: "*", atMost: "1s" }];
    const { metrics } = kafka("abc", 3, 3, { ...LOSE_A, objectives }).result;
    expect(metrics.find(({ metric }) => metric === "writeLatencyMax")?.censored).toBe(true);
  });
});

/** Each doubt has a scenario in which its worse reading misses an objective, and one that relies on it but does not. */

import { describe, expect, it } from "vitest";
import { witnessOf } from "../../../src/assessment/challenge/witness-scenario.ts";
import { DOUBT_NAMES, doubtNamed } from "../../../src/assessment/doubts/table.ts";
import { present } from "../../../src/base/assert.ts";
import type { SimplificationName } from "../../../src/base/simplification-names.ts";
import { compileWith } from "../../../src/experiments/input/derived-scenario.ts";
import { portableScenario, withWholeObjects } from "../../../src/experiments/input/scenario-file.ts";
import type { Scenario } from "../../../src/scenario/schema/scenario.ts";
import { app } from "../../outages/company.ts";
import { configMap, object, pod } from "../../scenario/evidence/objects.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";
import {
  backups,
  CASES,
  DB,
  db,
  fail,
  lose,
  type Setup,
  STARTS_IN_A,
  slow,
  specOf,
  WEB,
  web,
} from "../../simplifications/simplification-cases.ts";
import { limitSamples } from "../challenge/few-samples.ts";
import { HOST, openedOf, resultOf, spread, specOf as threeCentres, ZONE } from "../challenge/support.ts";

const bound = (metric: string, of: string, limit: object) => ({
  objectives: [{ metric, of, over: "worst", ...limit }],
});
const rto = (atMost: string) => bound("rto", WEB, { atMost });
const available = (atLeast: string) => bound("availability", "service/default/web", { atLeast });
const briefly = (centre: string) => fail("power", { centre }, { for: "4m" });

const BEHIND_PROXY = {
  web: web(3, 0.1, pod("web", { HTTPS_PROXY: "http://squid:3128" })),
  db: [
    ...app("squid", 1, { cpu: 0.1, pod: STARTS_IN_A }),
    object("v1", "Service", "db", { spec: { type: "ExternalName", externalName: "db.example.com" } }),
  ],
};

/** `setup` relies on the simplification. Under the worse reading, it misses `tight` and meets `loose`. */
const DOUBTFUL: Partial<Record<SimplificationName, { setup: Setup; tight: Setup; loose: Setup }>> = {
  unlistedCall: {
    setup: { ...CASES.unlistedCall.fires, ...briefly("a") },
    tight: rto("3m"),
    loose: rto("7m"),
  },
  hiddenCall: {
    setup: { ...CASES.hiddenCall.fires, ...briefly("a") },
    tight: rto("3m"),
    loose: rto("7m"),
  },
  hungConnections: {
    setup: {
      ...CASES.hungConnections.fires,
      db: app("db", 3, { cpu: 7, service: { ports: [{ name: "grpc", port: 80 }] } }),
      horizon: "25m",
    },
    tight: rto("3m"),
    loose: rto("20m"),
  },
  singleNode: {
    setup: { db: [...db(3), configMap("coredns", { Corefile: "forward . b-w-0" })], ...briefly("b") },
    tight: rto("3m"),
    loose: rto("7m"),
  },
  singleZone: { setup: { ...CASES.singleZone.fires, ...briefly("b") }, tight: rto("3m"), loose: rto("7m") },
  missingObject: {
    setup: { ...CASES.missingObject.fires, ...fail("power", { site: "city" }, { for: "2m" }) },
    tight: rto("2m"),
    loose: rto("7m"),
  },
  // The load balancer sends requests to each deleted pod for another 20s.
  missingLoadBalancer: {
    setup: {
      web: CASES.missingLoadBalancer.fires.web ?? [],
      ...fail("drain", { nodeOf: WEB }),
    },
    tight: available("99.7%"),
    loose: available("50%"),
  },
  lostAddOn: { setup: { ...BEHIND_PROXY, ...lose("a") }, tight: rto("3m"), loose: rto("7m") },
  skippedEntryPoint: {
    setup: { ...CASES.skippedEntryPoint.fires, ...briefly("a") },
    tight: rto("3m"),
    loose: rto("7m"),
  },
  // With the TTL, the recovery takes 7m, and ends after the scenario's horizon.
  includedTtl: {
    setup: { ...CASES.includedTtl.fires, horizon: "8m30s" },
    tight: rto("6m"),
    loose: rto("8m"),
  },
  storeSetting: {
    setup: {
      db: db(3, {
        ...spread("db", ZONE, "DoNotSchedule"),
        ...pod("cassandra:4", { KEYSPACE: "replication_factor: 2" }),
      }),
      ...briefly("b"),
    },
    tight: rto("3m"),
    loose: rto("8m"),
  },
  // The replacement of web stays Pending until centre a is repaired.
  unsimulatedPods: {
    setup: {
      ...CASES.unsimulatedPods.fires,
      ...fail("power", { centre: "a" }, { for: "12m" }),
      horizon: "20m",
    },
    tight: rto("8m"),
    loose: rto("17m"),
  },
  launchedNodes: {
    setup: { ...CASES.launchedNodes.fires, actors: [], ...fail("power", { centre: "a" }, { for: "12m" }) },
    tight: bound("fullCapacity", WEB, { atMost: "10m" }),
    loose: bound("fullCapacity", WEB, { atMost: "20m" }),
  },
  lostAutoscaler: {
    setup: { ...CASES.lostAutoscaler.fires, ...fail("power", { node: "a-w-0" }, { for: "12m" }) },
    tight: bound("fullCapacity", WEB, { atMost: "10m" }),
    loose: bound("fullCapacity", WEB, { atMost: "20m" }),
  },
  slowRequests: { setup: slow(200), tight: available("99%"), loose: available("10%") },
  proxyTimeout: {
    setup: { ...CASES.proxyTimeout.fires, assumptions: [{ accepts: "slowRequests", text: "users wait" }] },
    tight: available("99%"),
    loose: available("1%"),
  },
  laggingReplica: {
    setup: { ...CASES.laggingReplica.fires, ...briefly("a") },
    tight: rto("3m"),
    loose: rto("7m"),
  },
  keptLog: {
    setup: {
      ...CASES.keptLog.fires,
      db: db(3, spread("db", ZONE, "DoNotSchedule")),
      data: [{ of: DB, writes: "100/s", size: "600GB", copyRate: "1GB/s" }],
      horizon: "70m",
    },
    tight: bound("singleCopy", DB, { atMost: "40m" }),
    loose: bound("singleCopy", DB, { atMost: "65m" }),
  },
  // The restore then takes the daily backup.
  keptBackup: {
    setup: { ...CASES.keptBackup.fires, ...backups({}, { every: "1d", retention: "7d" }) },
    tight: bound("rpo", DB, { atMost: "2h" }),
    loose: bound("rpo", DB, { atMost: "2d" }),
  },
  protectedBackup: {
    setup: {
      ...CASES.protectedBackup.fires,
      ...backups({ retention: "7d" }, { every: "1d", retention: "7d", protected: true }),
    },
    tight: bound("rpo", DB, { atMost: "2h" }),
    loose: bound("rpo", DB, { atMost: "2d" }),
  },
  deletedPrimary: { setup: CASES.deletedPrimary.fires, tight: available("97%"), loose: available("50%") },
  unfencedReturn: {
    setup: CASES.unfencedReturn.fires,
    tight: bound("rpo", DB, { atMost: "5m" }),
    loose: bound("rpo", DB, { atMost: "30m" }),
  },
};

async function judged(spec: object, options = {}) {
  const { answer, report } = await resultOf({ replications: 1, ...spec }, options);
  const about = answer.judgement.reasons.flatMap((one) => ("name" in one ? `${one.kind} ${one.name}` : []));
  return { answer, about, deciding: report.placements?.deciding ?? [] };
}

async function witnessStatus(spec: object, doubt: Parameters<typeof witnessOf>[0]) {
  const scenario = { metadata: { name: "shop" }, spec: { replications: 1, ...spec } } as Scenario;
  const witness = witnessOf(doubt, { scenario } as Parameters<typeof witnessOf>[1]);
  return (await resultOf(witness.scenario.spec, { challenge: false })).answer.verdict.status;
}

describe.each(DOUBT_NAMES)("the doubt %s", (name) => {
  const { setup, tight, loose } = present(DOUBTFUL[name], "every doubt has a case");
  limitSamples(2);

  it("gives a WARN and a witness that fails, if its worse reading misses an objective", async () => {
    const spec = specOf({ ...setup, ...tight });
    const { answer, about, deciding } = await judged(spec);
    expect([answer.verdict.status, about[0]]).toEqual(["warn", `doubt ${name}`]);
    expect(await witnessStatus(spec, present(deciding[0], "a doubt decides"))).toBe("fail");
  });

  it("is only an assumption, if its worse reading misses none", async () => {
    const { answer, about } = await judged(specOf({ ...setup, ...loose }));
    expect(about.filter((one) => one.endsWith(name))).toEqual([]);
    const { assumed } = doubtNamed(name);
    const stated = answer.assumptions.filter(({ text }) => text.startsWith(assumed));
    expect(stated.map(({ decidesResult }) => decidesResult ?? false)).toEqual([false]);
  });
});

describe("a search for fixes", () => {
  limitSamples(2);

  it.each([
    ["hungConnections", "deadConnectionTimeout"],
    ["deletedPrimary", "smartShutdownTimeout"],
  ] as const)("finds a change with which the doubt %s does no harm", async (name, field) => {
    const { setup, tight } = present(DOUBTFUL[name], "every doubt has a case");
    const { answer } = await judged(specOf({ ...setup, ...tight }), { tryFixes: true });
    expect(answer.improvements?.solution?.label).toBe("PASS");
    expect(answer.improvements?.editedFields).toContain(field);
  });
});

describe("calls that the manifests suggest", () => {
  limitSamples(15);

  const inEachZone = (name: string, more = {}) =>
    app(name, 3, {
      pod: {
        ...spread(name, ZONE, "DoNotSchedule", {
          nodeTaintsPolicy: "Honor",
          matchLabelKeys: ["pod-template-hash"],
        }),
        ...more,
      },
    });
  const shop = (rates: object[], more = {}) =>
    threeCentres(
      [
        ...inEachZone(
          "web",
          pod("web", { CART_URL: "http://cart", RATES_URL: "http://rates", TAX_URL: "http://tax" }),
        ),
        ...inEachZone("cart"),
        ...rates,
        ...inEachZone("tax"),
      ],
      {
        seed: "1",
        ...lose("a"),
        ...rto("3m"),
        ...more,
        failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
      },
      { defaultTraffic: undefined, traffic: [{ service: "default/web", from: { city: "10/s" } }] },
      { a: 3, b: 2, c: 2 },
    );
  const SINGLE = app("rates", 1, { pod: STARTS_IN_A });

  it("give a PASS if every callee survives", async () => {
    const { answer } = await judged(shop(inEachZone("rates")));
    expect(answer.verdict.status).toBe("pass");
    const { assumed } = doubtNamed("unlistedCall");
    expect(answer.assumptions.find(({ text }) => text.startsWith(assumed))?.text).toMatchSnapshot();
  });

  it("are narrowed down to the one that decides, and are no risk of a placement", async () => {
    const { answer, deciding } = await judged(shop(SINGLE));
    expect(answer.opening.sentences).toEqual([
      "The objective is met, unless web needs rates, which it names in RATES_URL.",
      expect.stringMatching(/^Then web takes 5m \d+s to recover/),
    ]);
    expect(deciding[0]?.witness.fields.workload?.calls).toEqual([{ from: WEB, to: "default/rates" }]);
    expect([answer.placements?.risks, answer.objectives[0]?.atRisk]).toEqual([[], undefined]);
  });

  it("are tried on the worst placement of the callee, which no run of the scenario has", async () => {
    const spec = shop(app("rates", 2, { pod: spread("rates", HOST, "ScheduleAnyway") }));
    expect((await judged(spec, { challenge: false })).about).toEqual([]);
    const { answer, deciding } = await judged(spec);
    expect(answer.verdict.status).toBe("warn");
    expect(deciding).toMatchObject([{ placement: { of: "deployment/default/rates", count: 2 } }]);
    expect(await witnessStatus(spec, present(deciding[0], "a doubt decides"))).toBe("fail");
  });

  describe("between Services that name each other", () => {
    const callsBack = pod("rates", { WEB_URL: "http://web" });
    const toWeb = { service: "default/web", from: { city: "10/s" } };
    const toRates = { ...toWeb, service: "default/rates" };
    const callerOfRates = inEachZone("web", pod("web", { RATES_URL: "http://rates" }));
    // rates comes first, so the order of the manifests favours the callback.
    const pair = (rates: object[], traffic: object[]) =>
      threeCentres(
        [...rates, ...callerOfRates],
        { seed: "1", ...rto("3m"), failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }] },
        { defaultTraffic: undefined, traffic },
        { a: 3, b: 2, c: 2 },
      );

    it.each([false, true])(
      "are tried as the whole chain of each Service with users (reversed: %s)",
      async (isReversed) => {
        const naming = (name: string, ...callees: string[]) =>
          pod(
            name,
            Object.fromEntries(callees.map((callee) => [`${callee.toUpperCase()}_URL`, `http://${callee}`])),
          );
        const objects = [
          ...inEachZone("web", naming("web", "cart")),
          ...inEachZone("cart", naming("cart", "web", "rates")),
          ...app("rates", 1, { pod: naming("rates", "cart") }),
        ];
        const spec = threeCentres(
          isReversed ? objects.toReversed() : objects,
          { seed: "1", ...rto("3m"), failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }] },
          { defaultTraffic: undefined, traffic: [toWeb, toRates] },
          { a: 3, b: 2, c: 2 },
        );
        const calls = (await judged(spec)).deciding[0]?.witness.fields.workload?.calls ?? [];
        expect(calls.map(({ to }) => to).toSorted()).toEqual(["default/cart", "default/rates"]);
      },
    );

    describe.each([
      ["one has", [toWeb]],
      ["both have", [toRates, toWeb]],
    ])("if %s users", (_, traffic) => {
      it("give a WARN for a callee with one pod", async () => {
        const spec = pair(app("rates", 1, { pod: callsBack }), traffic);
        const { answer, deciding } = await judged(spec);
        expect(answer.verdict.status).toBe("warn");
        expect(deciding[0]?.witness.fields.workload?.calls).toEqual([{ from: WEB, to: "default/rates" }]);
        expect(await witnessStatus(spec, present(deciding[0], "a doubt decides"))).toBe("fail");
      });

      it("give a PASS if both survive", async () => {
        const { answer } = await judged(pair(inEachZone("rates", callsBack), traffic));
        expect(answer.verdict.status).toBe("pass");
      });
    });
  });

  it("are tried with the kept connections of a gRPC callee", async () => {
    const [workload, service] = inEachZone("rates") as [object, { spec: object }];
    const grpc = { ...service, spec: { ...service.spec, ports: [{ name: "grpc", port: 80 }] } };
    const { deciding } = await judged(shop([workload, grpc], { horizon: "25m" }));
    expect(deciding[0]?.witness.fields.workload?.calls).toEqual([
      { from: WEB, to: "default/rates", keepAliveFraction: 1 },
    ]);
  });

  const storeWith = (image: string, env = {}) =>
    app("rates", 3, {
      kind: "StatefulSet",
      pod: { ...spread("rates", ZONE, "DoNotSchedule"), ...pod(image, env) },
    });

  it("are tried with the doubts about the callee", async () => {
    const { deciding } = await judged(shop(storeWith("cassandra:4", { KEYSPACE: "replication_factor: 2" })));
    expect(deciding[0]?.worse).toMatch(/^web needs rates, .*, and requests to rates depend on a keyspace/);
  });

  it("stay a warning if the callee rests on a simplification", async () => {
    const { answer } = await judged(shop(storeWith("apache/kafka:3.8.0")));
    const [reason] = answer.judgement.reasons;
    expect(reason).toMatchObject({ name: "unlistedCall", text: expect.stringContaining("rates") });
    expect(reason && "text" in reason && reason.text).toMatchSnapshot();
  });

  it("stay in planned.yaml, although it has no variables", async () => {
    const given = await openedOf(shop(SINGLE), false);
    const written = await openedOf(portableScenario(given.opened, undefined).scenario.spec, false);
    const doubtsIn = (opened: Parameters<typeof compileWith>[0]) =>
      dependenciesIn(compileWith(opened, {}).compiled).length;
    expect([doubtsIn(written.opened), doubtsIn(withWholeObjects(written.opened, given.opened))]).toEqual([
      3, 3,
    ]);
  });

  it("have a witness without the settings of the inline objects", async () => {
    const { setup, tight } = present(DOUBTFUL.singleNode, "it has a case");
    const { deciding } = await judged(
      specOf({ ...setup, ...tight, web: web(3, 0.1, pod("web", { TOKEN: "hunter2" })) }),
    );
    expect(deciding[0]?.witness.fields.workload?.objects).toBeDefined();
    expect(JSON.stringify(deciding)).not.toContain("hunter2");
  });

  it("have a witness with the failure of --each-failure", async () => {
    const spec = shop(SINGLE, {
      objectives: [{ metric: "rto", of: WEB, atMost: "3m", over: "worst", under: ["anyNode"] }],
    });
    const { deciding } = await judged(spec, { eachFailure: true });
    expect(deciding[0]?.witness.fields.failures).toMatchObject([{ scope: { node: expect.any(String) } }]);
  });

  it("are not tried if the scenario accepts that", async () => {
    const assumptions = [{ accepts: "unlistedCall", text: "web has fallbacks" }];
    expect((await judged(shop(SINGLE, { assumptions }))).answer.verdict.status).toBe("pass");
  });
});

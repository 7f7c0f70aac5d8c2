import { describe, expect, it } from "vitest";
import type { ChallengeOptions } from "../../../src/assessment/challenge/placements.ts";
import { withVolumes } from "../../cluster/applications/harness.ts";
import { app } from "../../outages/company.ts";
import { challengeOf, HOST, resultOf, rto, specOf, spread, ZONE } from "./support.ts";

const [WEB, DB] = ["deployment/default/web", "statefulset/default/db"];
const LUCKY = app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") });
const SOFT = spread("db", ZONE, "ScheduleAnyway");
const STRICT = spread("db", ZONE, "DoNotSchedule");
const NODES: Partial<ChallengeOptions> = { isWanted: ({ targets }) => targets[0]?.kind === "node" };
const ONE_LARGE_CENTRE = { a: 2, b: 1, c: 1 };
const SMALL_CENTRE = { a: 2, b: 2, c: 1 };

function store(
  pod: object,
  rule: object = { profile: "zookeeper" },
  more: object = {},
  edit = (set: { spec: object }): object[] => [set],
) {
  const [set, ...others] = app("db", 3, { kind: "StatefulSet", pod });
  const spec = { applications: { rules: [{ of: DB, ...rule }] }, objectives: [rto(DB)], ...more };
  return specOf([...edit(set as { spec: object }), ...others], spec, {}, SMALL_CENTRE);
}

describe("a placement that a new cluster can get", () => {
  it("fails an objective on the worst run, puts one on the mean at risk, and changes no mean", async () => {
    const objectives = [rto(WEB), rto(WEB, { over: undefined, atMost: "4m" })];
    const { report, answer } = await resultOf(specOf(LUCKY, { objectives }, {}, ONE_LARGE_CENTRE), {
      eachFailure: true,
      replications: 1,
    });
    const [worst, mean] = report.objectives.filter(({ failure }) => failure === "centre a lost");
    expect(worst).toMatchObject({ met: false, runs: 2, missedRuns: 1 });
    expect(mean).toMatchObject({ met: true, missedRuns: 0 });
    expect(mean?.value ?? 0).toBeLessThan(120);
    expect(answer.objectives.map(({ status, atRisk }) => [status, atRisk])).toEqual([
      ["fail", undefined],
      ["warn", true],
    ]);
    expect(report.placements?.risks).toMatchObject([
      { of: WEB, history: "new", count: 2, fix: { changes: ["spread over zones"] } },
    ]);
  });

  it("counts without an objective too", async () => {
    expect(await challengeOf(specOf(LUCKY, {}, {}, ONE_LARGE_CENTRE))).toMatchObject({
      risks: [],
      chosenRuns: [{ failure: "centre a lost" }],
    });
  });

  it.each([false, true])(
    "leaves pods where the file puts them, until history moves them (exact: %s)",
    async (exact) => {
      const placement = [{ of: WEB, nodes: ["a-w-0", "b-w-0"], exact }];
      const { risks, chosenRuns } = await challengeOf(
        specOf(LUCKY, { objectives: [rto(WEB)] }, { placement }, ONE_LARGE_CENTRE),
      );
      expect(chosenRuns).toEqual([]);
      expect(risks).toMatchObject([{ history: "upgrade" }]);
    },
  );
});

describe("a placement that needs history", () => {
  it("gathers a quorum in an upgrade, and a required spread prevents that", async () => {
    const { risks, chosenRuns } = await challengeOf(store(SOFT));
    expect(
      chosenRuns
        .flatMap(({ run }) => run.metrics)
        .filter(({ metric, censored }) => metric === "rto" && censored),
    ).toEqual([]);
    expect(risks).toMatchObject([
      { of: DB, history: "upgrade", kind: "members", count: 2, size: 3, place: "centre a" },
    ]);
    expect(risks[0]?.fix?.changes).toEqual(["spread over zones (DoNotSchedule)"]);
  });

  it("gets past a required spread that honours taints", async () => {
    const { risks } = await challengeOf(
      store(spread("db", ZONE, "DoNotSchedule", { nodeTaintsPolicy: "Honor" })),
    );
    expect(risks[0]?.fix?.changes).toEqual([expect.stringContaining("nodeTaintsPolicy: Ignore")]);
  });

  it.each([
    ["a required spread", store(STRICT)],
    ["zonal volumes", store(SOFT, undefined, {}, withVolumes)],
    [
      "a descheduler",
      store(spread("db", ZONE, "DoNotSchedule", { nodeTaintsPolicy: "Honor" }), undefined, {
        descheduler: { every: "1h" },
      }),
    ],
  ])("respects %s", async (_, spec) => {
    expect(await challengeOf(spec)).toMatchObject({ risks: [], untried: [] });
  });

  it.each([
    ["rollout", {}],
    ["centreLoss", { nodeTaintsPolicy: "Honor", matchLabelKeys: ["pod-template-hash"] }],
  ])("includes a %s", async (history, more) => {
    const spec = specOf(
      app("web", 2, { pod: spread("web", ZONE, "DoNotSchedule", more) }),
      { objectives: [rto(WEB)] },
      {},
      { a: 2, b: 2 },
    );
    expect((await challengeOf(spec)).risks).toMatchObject([{ history }]);
  });

  it("is found for the loss of a node", async () => {
    const spec = specOf(app("web", 2), { objectives: [rto(WEB, { under: ["anyNode"] })] }, {}, { a: 2 });
    const { risks } = await challengeOf(spec, NODES);
    expect(risks).toMatchObject([
      {
        count: 2,
        place: expect.stringMatching(/^node /),
        fix: { changes: [expect.stringMatching(/over nodes/)] },
      },
    ]);
  });

  it("moves a primary out of its preferred centre", async () => {
    const more = {
      objectives: [rto(DB, { metric: "rpo", atMost: "0s" })],
      data: [{ of: DB, writes: "10/s" }],
    };
    const { risks } = await challengeOf(store(STRICT, { profile: "patroni", primaryIn: ["b"] }, more));
    expect(risks).toMatchObject([{ kind: "primary", fix: { changes: [expect.stringMatching(/sync/)] } }]);
    expect(risks[0]?.history).not.toBe("new");
  });
});

describe("pods that are harmless to lose one at a time", () => {
  it("stop a Service that they back together", async () => {
    const [blue = {}, service = {}] = app("web", 1);
    const objects = [blue, service, { ...blue, metadata: { name: "green" } }];
    const spec = specOf(objects, { objectives: [rto(WEB, { under: ["anyNode"] })] }, {}, { a: 2 });
    const { risks } = await challengeOf(spec, NODES);
    expect(risks).toMatchObject([{ of: "service/default/web", count: 2, size: 2 }]);
  });

  it("do not recover if one is the admission webhook of the other", async () => {
    const webhook = {
      name: "hook.example.com",
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      objectSelector: { matchLabels: { app: "web" } },
      clientConfig: { service: { name: "db", namespace: "default", port: 80 } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    };
    const objects = [
      ...app("db", 1, { kind: "StatefulSet" }),
      {
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: "ValidatingWebhookConfiguration",
        metadata: { name: "hook" },
        webhooks: [webhook],
      },
      ...app("web", 1),
    ];
    const spec = specOf(
      objects,
      { objectives: [rto(WEB, { atMost: "8m", under: ["anyNode"] })] },
      {},
      { a: 2 },
    );
    expect((await challengeOf(spec, NODES)).risks).toMatchObject([
      { kind: "dependency", of: DB, dependent: WEB },
    ]);
  });

  it("find no node once an upgrade has fragmented the free capacity", async () => {
    const objects = [...app("web", 1, { cpu: 5 }), ...app("other", 2, { cpu: 4 })];
    const placement = [
      { of: WEB, nodes: ["a-w-0"] },
      { of: "deployment/default/other", nodes: ["a-w-1", "a-w-1"] },
    ];
    const spec = specOf(
      objects,
      { objectives: [rto(WEB, { atMost: "8m", under: ["anyNode"] })] },
      { placement },
      { a: 3 },
    );
    expect((await challengeOf(spec, NODES)).risks).toMatchObject([{ kind: "unplaced", of: WEB }]);
  });
});

describe("a fix", () => {
  it("that has not removed a risk is no advice for what the solution leaves", async () => {
    const more = {
      replications: 1,
      failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
      objectives: [rto(WEB, { under: { centre: "a" } }), rto(DB, { atMost: "2s", under: { centre: "a" } })],
    };
    const spec = store(STRICT, { profile: "patroni", primaryIn: ["b"] }, more, (set) => [set, ...LUCKY]);
    const { report, answer } = await resultOf(spec, { tryFixes: true });
    const { solution } = answer.improvements ?? {};
    expect(report.placements?.risks.map(({ of }) => of)).toContain(DB);
    expect(solution?.label).toBe("WARN");
    expect(solution?.remaining.at(-1)).toContain("db apart");
  });

  it("does not buy an RPO with an outage that no objective covers", async () => {
    const rule = { profile: "patroni", primaryIn: ["c"], replication: { mode: "sync" } };
    const spec = store(STRICT, rule, {
      objectives: [rto(DB, { metric: "rpo", atMost: "0s", under: [{ site: "city" }] })],
      data: [{ of: DB, writes: "10/s" }],
    });
    const [a, b, c] = spec.topology.sites.flatMap(({ centres }) => centres);
    const sites = [
      { name: "city", centres: [a, b] },
      { name: "far", centres: [c] },
    ];
    const options = { eachFailure: true, replications: 1, tryFixes: true };
    const { solution, helpful = [] } =
      (await resultOf({ ...spec, topology: { sites } }, options)).answer.improvements ?? {};
    expect(solution).toMatchObject({
      meetsObjectives: true,
      changes: [{ text: "db: synchronous_mode with 2 standbys, no longer strict" }],
    });
    expect(helpful[0]?.worse.filter(({ measure }) => measure === "manualAction")).toEqual([]);
  });
});

it.each(["ReplicaSet", "StatefulSet"])(
  "moves the pods of a snapshot's %s only through history",
  async (kind) => {
    const ownerReferences = [{ apiVersion: "apps/v1", kind, name: "web", uid: "1", controller: true }];
    const pods = ["a-w-0", "b-w-0"].map((nodeName, index) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `web-${index}`, labels: { app: "web" }, ownerReferences },
      spec: { nodeName, containers: [{ name: "main", image: "web:1" }] },
    }));
    const spec = specOf(
      [...app("web", 2, { kind }), ...pods],
      { objectives: [rto("*")] },
      {},
      { a: 1, b: 1 },
    );
    expect(await challengeOf(spec)).toMatchObject({
      chosenRuns: [],
      risks: [{ history: "upgrade", count: 2 }],
    });
  },
);

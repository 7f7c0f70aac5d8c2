/** Tests what a plan reads from hand-made runs and verdicts. */

import { describe, expect, it } from "vitest";
import type { FailureSummaryRow } from "../../src/assessment/judgement/certainty.ts";
import { undecidedOf } from "../../src/assessment/judgement/certainty.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { NO_REASONS } from "../../src/base/metrics/pending-reasons.ts";
import type { PodRow, Replication } from "../../src/base/metrics/replication.ts";
import { gatheringText, objectivesText } from "../../src/capacity/detail-text.ts";
import { findingsOf } from "../../src/capacity/findings.ts";
import { setAsideFields, withoutSetAside } from "../../src/capacity/set-aside.ts";
import type { Verdict } from "../../src/experiments/runner/objectives.ts";
import type { Gathering } from "../../src/placement/pools/gathering.ts";
import { outagesText } from "../../src/report/phrases/harms.ts";
import { compileRequirements } from "../../src/scenario/compile/requirements.ts";
import {
  conditionRow,
  DB,
  failureModel,
  failureRow,
  modelWith,
  type Partly,
  partly,
  QUIET_RUN,
  SERVICE,
  seconds,
  WEB,
} from "../hand-made.ts";
import { objectsOf } from "../kube/helpers.ts";

describe("an objective on a mean of 10 with the interval from 6 to 14 in 5 runs", () => {
  const subject = { policy: "default", of: "cluster" };
  const row = { ...subject, metric: "m", mean: 10, ci95Low: 6, ci95High: 14, n: 5 };

  it.each<[Partly<Verdict["objective"]>, Partly<FailureSummaryRow>, number[]]>([
    [{ atMost: 12 }, {}, [20]],
    [{ atLeast: 7 }, {}, [9]],
    [{ atMost: 14 }, {}, [6]],
    [{ atLeast: 6 }, {}, [6]],
    [{ atMost: 10 }, {}, [1_000_000]],
    [{ atMost: 14.1 }, {}, []],
    [{ atLeast: 5.9 }, {}, []],
    [{ atMost: 12, runsFraction: 1 }, {}, []],
    [{ atMost: 10 }, { ci95Low: 10, ci95High: 10 }, []],
    [{ atMost: 10 }, { ci95Low: null }, []],
    [{ atMost: 12 }, { policy: "other" }, []],
    [{ atMost: 12 }, { metric: "other" }, []],
    [{ atMost: 12 }, { of: "other" }, []],
    [{ atMost: 12 }, { failure: "other" }, []],
  ])("with %j and the row %j is decided after %j runs", (objective, fields, expected) => {
    const verdict = partly<Verdict>({ ...subject, objective: { metric: "m", ...objective } });
    const undecided = (turns?: number) =>
      undecidedOf([verdict], [partly<FailureSummaryRow>({ ...row, ...fields })], turns).map(
        (one) => one.replications,
      );
    expect(undecided()).toEqual(expected);
    expect(undecided(3)).toEqual(expected.map((runs) => Math.min(3 * runs, 1_000_000)));
  });
});

describe("an objective that is set aside", () => {
  const objective = { metric: "evictions", of: "cluster", atMost: 1 };

  it("still binds the subjects that never missed it", () => {
    const stricter = { ...objective, of: WEB };
    const { setAside, unreachable } = setAsideFields([
      { objective, missedBy: ["a"], metBy: ["b", "c"] },
      { objective, missedBy: ["b"], metBy: ["c"] },
      { objective: stricter, missedBy: [WEB], metBy: [] },
    ]);
    expect(setAside[0]).toEqual({ objective, missedBy: ["a", "b"], metBy: ["c"] });
    expect(unreachable).toEqual(["evictions", `evictions of ${WEB}`]);
    const other = { ...objective, atMost: 2 };
    expect(withoutSetAside([objective, stricter, other], setAside)).toEqual([
      { ...objective, of: "c" },
      other,
    ]);
  });
});

describe("the findings of a plan's runs", () => {
  const pod = (name: string, fields: Partly<PodRow> = {}): Partly<PodRow> => ({
    pod: `shop/${name}`,
    workload: WEB,
    node: "a-web-0",
    outcome: "Ready",
    endedUs: null,
    ...fields,
  });
  const waiting = (name: string, workload = WEB) =>
    pod(name, { workload, node: "", outcome: "Pending", message: "", reasons: NO_REASONS });
  const lacking = (missingPods: number, workload = WEB) =>
    failureRow({ workload, capacity: { lostPods: 9, missingPods, fullUs: null, spans: [] } });
  const WEBHOOK = objectsOf(`
{ apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: { name: policy }, webhooks: [{ name: check.example.com,
  clientConfig: { service: { namespace: shop, name: web } }, rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }] }] }
---
{ apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { selector: { app: web }, ports: [{ port: 443 }] } }
---
{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web, namespace: shop }, spec: { selector: { matchLabels: { app: web } },
  template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: i }] } } } }`);

  /** The first run is healthy. The failure has settled by the end of the second. */
  function findingsFor(
    run: Partly<Replication>,
    allowPending: string[] = [],
    verdicts: Partly<Verdict>[] = [],
    horizon = 1000,
  ) {
    const empty = {
      ...QUIET_RUN,
      policy: "default",
      steps: 5,
      metrics: [],
      failures: [],
      pods: [],
      backends: { [SERVICE]: [WEB] },
    };
    const replications = [
      { ...empty, replication: 0 },
      { ...empty, replication: 1, ...run },
    ];
    const model = modelWith({
      horizonUs: seconds(horizon),
      objects: WEBHOOK,
      requirements: compileRequirements({ allowPending }),
      failures: [failureModel("power", [{ kind: "centre", centre: 0 }], { name: "outage" })],
    });
    return findingsOf(
      partly<Parameters<typeof findingsOf>[0]>({
        scenario: { compiled: { model, evidence: {} } },
        ownRuns: { header: { replications: 2 }, replications },
        policy: "default",
        verdicts,
      }),
    );
  }

  it("have the Pending pods that must run, of which some may wait after a loss", () => {
    const pods = [pod("web-0"), waiting("web-1"), waiting("web-2"), waiting("report-0", "job/shop/report")];
    const conditions = [
      conditionRow(WEB, "unscheduled", 0, null, { facts: { podNames: ["shop/web-1", "shop/web-2"] } }),
      conditionRow("job/shop/report", "unscheduled", 0, null),
    ];
    const left = (run: Partly<Replication>) =>
      findingsFor({ pods, conditions, ...run }, ["shop/web-1"]).left.map((one) => one.pod);
    expect([left({}), left({ failures: [failureRow()] })]).toEqual([
      ["shop/web-1", "shop/web-2"],
      ["shop/web-2"],
    ]);
    expect(findingsFor({ pods, conditions })).toMatchObject({
      replications: 2,
      steps: 10,
      replication: 1,
      lacksPods: true,
      isHopeless: false,
    });
  });

  it.each<[string, Partly<Replication>, string[], [string, number][]]>([
    [
      "the lost pods without a Pending replacement",
      { failures: [lacking(3)], conditions: [conditionRow(WEB, "unscheduled", 0, null)] },
      [],
      [[WEB, 2]],
    ],
    [
      "none if all have one",
      { failures: [lacking(1)], conditions: [conditionRow(WEB, "unscheduled", 0, null)] },
      [],
      [],
    ],
    ["none of a StatefulSet", { failures: [lacking(1, DB)] }, [], []],
    ["none that may wait", { failures: [lacking(1)] }, ["other", "shop/web-*"], []],
    [
      "none that wait for a volume",
      { failures: [lacking(1)], conditions: [conditionRow(WEB, "volume", 0, null, { cause: "silentNode" })] },
      [],
      [],
    ],
  ])("count as stranded %s", (_, run, allowPending, stranded) => {
    expect(findingsFor(run, allowPending)).toMatchObject({
      stranded,
      replication: stranded.length > 0 || run.conditions?.[0]?.condition === "unscheduled" ? 1 : undefined,
    });
  });

  const tolerated = conditionRow(WEB, "notReplaced", 0, null, { cause: "tolerated" });
  const refused = (until: number | null, of = WEB) =>
    conditionRow(of, "refused", 0, until, { detail: "check.example.com" });

  it.each<[Partly<Replication>, number, RegExp, boolean]>([
    [
      { conditions: [conditionRow("kube-scheduler", "noLeader", 100, null)] },
      1000,
      /^kube-scheduler has no leader, so/,
      true,
    ],
    [
      { conditions: [conditionRow("etcd", "noLeader", 100, null, { cause: "quorumLost" })] },
      1000,
      /^etcd has no leader \(\w/,
      true,
    ],
    [{ conditions: [conditionRow("etcd", "noLeader", 100, 200)] }, 1000, /^$/, false],
    [{ conditions: [tolerated] }, 1000, /^1 pod of deployment\/shop\/web not replaced/, true],
    [{ conditions: [tolerated] }, 999, /^$/, false],
    [
      { conditions: [refused(null)], pods: [pod("web-0"), pod("db-0", { workload: DB })] },
      1000,
      /only pod .*deployment\/shop\/web/,
      true,
    ],
    [{ conditions: [refused(null)], pods: [pod("web-0"), pod("web-1")] }, 1000, /rejects new pods$/, false],
    [{ conditions: [refused(500), refused(null, DB)] }, 1000, /^$/, false],
  ])(
    "say why pods are not replaced, and whether more nodes could help, in case %#",
    (run, horizon, text, expected) => {
      const { cause = "", isHopeless } = findingsFor({ failures: [lacking(1)], ...run }, [], [], horizon);
      expect(cause).toMatch(text);
      expect(isHopeless).toBe(expected);
      if (cause !== "") expect(cause).toMatchSnapshot();
    },
  );

  it.each<[Partly<Replication>, string[]]>([
    [{ failures: [failureRow()], metrics: [measurement("rpo", DB, 5)] }, []],
    [{ failures: [failureRow()], metrics: [measurement("rpo", DB, 5, true)] }, [`data ${DB} 1`]],
    [
      { failures: [failureRow()], conditions: [conditionRow("etcd", "noLeader", 100, null)] },
      ["quorum etcd 1"],
    ],
    [
      { failures: [failureRow({ rtoUs: null, censored: true, rtoAtLeastUs: seconds(900) })] },
      [`service ${SERVICE} 1`],
    ],
    [{ failures: [failureRow({ preShare: 0 })] }, [`down ${SERVICE} 0`]],
  ])("have the outages that do not end in case %#", (run, expected) => {
    const { harms, lacksPods, cause } = findingsFor(run);
    expect(harms.map(({ key, replication }) => `${key} ${replication}`)).toEqual(expected);
    expect(lacksPods).toBe(cause !== undefined);
  });

  it("miss an objective without a value, unless only a failure gives it one", () => {
    const verdict = (metric: string, of: string, met: boolean, runs: number) => ({
      objective: { metric, of: "*" },
      of,
      met,
      runs,
      detail: of,
    });
    const verdicts = [
      verdict("rto", "a", false, 1),
      verdict("rto", "b", true, 1),
      verdict("rto", "c", false, 0),
      verdict("evictions", "d", false, 0),
    ];
    expect(findingsFor({}, [], verdicts)).toMatchObject({
      detail: "b",
      harms: [
        { missedBy: ["a"], metBy: ["b"], replication: 0 },
        { missedBy: ["d"], metBy: [] },
      ],
    });
  });

  it("have the same arrangement if only the names of pods, or of the nodes of one pool and rack, differ", () => {
    const arrangementOn = (node: string) =>
      findingsFor({ pods: [pod(node, { node }), pod("old", { endedUs: 1 })] }).arrangement;
    expect(arrangementOn("b-web-0")).toBe(arrangementOn("b-web-1"));
    expect(arrangementOn("a-web-0")).not.toBe(arrangementOn("a-web-1"));
    expect(findingsFor({ pods: [pod("web-0"), pod("old", { endedUs: 1 }), waiting("new")] }).layouts).toEqual(
      [[], [{ pod: "web-0", workload: WEB, node: "a-web-0" }]],
    );
  });
});

describe("the detail of a check", () => {
  it("names each subject once, with its first outage", () => {
    const outages = [
      { kind: "data", of: DB },
      { kind: "quorum", of: DB },
      { kind: "service", of: SERVICE },
    ] as const;
    expect(outagesText(outages)).toBe(
      "no copy of shop/db is left, and requests to shop/web fail until the repair",
    );
    expect(objectivesText([..."abc"].map((detail) => ({ detail })))).toBe("a; b; c");
  });

  it.each<Partly<Gathering>>([
    { keeps: "spread", isDrained: true },
    { keeps: "quorum" },
    { keeps: "copy", lost: "rack r1" },
  ])("says how replicas are gathered: %j", (fields) => {
    const text = gatheringText(partly<Gathering>({ of: DB, scope: "rack", ...fields }));
    expect(text).toMatch(new RegExp(`shop/db .*${fields.lost ?? "rack"}`));
    expect(text).toMatchSnapshot();
  });
});

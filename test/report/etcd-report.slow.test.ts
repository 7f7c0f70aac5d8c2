/** The report on an etcd study. Its timeline must agree with the metrics that the tables give. */
import { describe, expect, it } from "vitest";
import { ETCD_STUDY } from "../../src/app/experiments/etcd.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { HISTORY_LENGTH_MAX } from "../../src/etcd/standalone/history.ts";
import type { EtcdReplication } from "../../src/etcd/standalone/results.ts";
import { runEtcdVariant } from "../../src/etcd/standalone/run.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import type { HeatMapData } from "../../src/report/data/chart-types.ts";
import { type EtcdReport, etcdReport } from "../../src/report/data/etcd.ts";
import type { Lane, Segment } from "../../src/report/data/timeline-types.ts";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";
import { CONSTANT_STUDY, metric } from "../etcd/standalone/support.ts";
import { memory } from "../scenario/support.ts";

function simulated(spec: string, base = CONSTANT_STUDY) {
  const {
    study,
    objectives = [],
    problems,
  } = loadEtcdStudy("study.yaml", memory({ "study.yaml": base + spec }));
  if (study === undefined) throw new Error(problems.list().map(formatProblem).join("\n"));
  const outcomes = study.cells.flatMap((_, variant) =>
    Array.from({ length: study.replications }, (_, replication) => {
      const run = runEtcdVariant(study, variant, replication);
      return { status: "done", variant, policyIndex: 0, replication, read: () => run } as const;
    }),
  );
  const inputs = { command: "", files: [], overrides: {} };
  const head = { seatrial: "test", kind: "EtcdStudy", name: study.name, inputs } as const;
  const setup = { study, objectives, file: "study.yaml", horizon: undefined };
  const { details, verdicts } = ETCD_STUDY.evaluate(setup, outcomes, head);
  return { runs: details.result.runs, report: etcdReport(details, verdicts) };
}

function secondsOf(lanes: readonly Lane[], matches: (segment: Segment) => boolean, from = 0): number {
  const segments = lanes.flatMap((lane) => lane.segments).filter(matches);
  return segments.reduce((sum, segment) => sum + Math.max(0, segment.to - Math.max(from, segment.from)), 0);
}

function objectivesOf({ objectives: [chart] }: EtcdReport): HeatMapData {
  if (chart?.type !== "heatMap") throw new Error("the report has no matrix of objectives");
  return chart;
}

const ISOLATION = `  replications: 3
  clients: [{ name: writer, centre: a, pause: 200ms }]
  events: [{ name: cut, kind: isolate, scope: { leader: true }, at: 15s, spread: 1s, for: 8s }]
`;

describe("the report on an etcd study", () => {
  const { runs, report } = simulated(`${ISOLATION}  objectives: [{ metric: writeOutage, atMost: 4s }]
  rankBy: timeout
  vary:
    timeout:
      slow: { spec.etcd.electionTimeout: 4s }
      fast: { spec.etcd.electionTimeout: 500ms }
    spec.etcd.preVote: [true, false]
`);

  it("shows the worst run of each variant, with the outage and the time without a leader of its metrics", () => {
    for (const { name, note, timeline } of report.variants) {
      const outage = (run: EtcdReplication): number => metric(run, "writeOutage", "clients") ?? 0;
      const [worst] = runs.filter(({ cell }) => cell === name).sort((a, b) => outage(b) - outage(a));
      if (worst === undefined || timeline === undefined) throw new Error(`${name} has no timeline`);
      expect(note).toContain(`Replication ${worst.replication}, the worst of 3 runs`);
      expect(
        secondsOf(timeline.lanes, ({ text }) => text.endsWith("outage")),
        name,
      ).toBeCloseTo(outage(worst), 5);
      const ledSeconds = secondsOf(timeline.lanes, ({ isSolid }) => isSolid === true, 10);
      expect(30 - ledSeconds, name).toBeCloseTo(metric(worst, "leaderless") ?? -1, 5);
      const segments = timeline.lanes.flatMap(({ label, segments }) =>
        segments.map((one) => ({ ...one, label })),
      );
      for (const { leader, term, atUs } of worst.elections)
        expect(segments).toContainEqual(
          expect.objectContaining({ label: leader, from: atUs / SECOND, text: `leader, term ${term}` }),
        );
      expect(segments.some(({ text }) => text.startsWith("leader without a quorum"))).toBe(true);
    }
  });

  it("opens with a variant of the best value, and has a cell for each variant", () => {
    expect(report.variants[report.firstVariant]?.name).toMatch(/^fast/);
    expect(report.matrix?.chart.columns).toEqual(["preVote: true", "preVote: false"]);
    expect(report.matrix?.chart.rows.map(({ name }) => name)).toEqual(["slow", "fast"]);
    expect(report.matrix?.variants).toEqual([
      [0, 1],
      [2, 3],
    ]);
  });

  it("marks the variants that miss an objective", () => {
    const missed = objectivesOf(report).rows.flatMap(({ name, cells }) =>
      cells[0]?.health === "down" ? name : [],
    );
    const cells = report.matrix?.chart.rows.flatMap((row) => row.cells) ?? [];
    expect(report.verdict.status).toBe("fail");
    expect(missed).toContain("slow, preVote=true");
    expect(cells.map((cell) => cell?.health === "down")).toEqual(
      report.variants.map(({ name }) => missed.includes(name)),
    );
  });

  it("counts the variants that meet the objective, and draws its bound in the ranking", () => {
    expect(report.verdict.numbers.at(-1)).toMatchObject({
      label: "Variants that meet every objective",
      value: "2 of 4",
    });
    expect(report.rankings[0]).toMatchObject({ limit: { value: 4, excludes: "above" } });
  });

  it("names an objective by etcd's metric, although a Scenario has one of the same name", () => {
    const objective = "  objectives: [{ metric: latencyP99, of: client/writer, atMost: 1s }]\n";
    const { report: own } = simulated(ISOLATION.replace("replications: 3", "replications: 1") + objective);
    expect(objectivesOf(own).columns).toEqual(["Latency (p99) of writer: at most 1s"]);
  });

  it("shows a learner until it is promoted, and a crashed member as down", () => {
    const members =
      "members: [{ name: a-0, centre: a }, { name: b-0, centre: b }, { name: c-0, centre: c, learner: true }]";
    const spec = `  replications: 1
  clients: [{ name: writer, centre: a, pause: 200ms }]
  events:
    - { name: up, kind: promote, scope: { member: c-0 }, at: 15s }
    - { name: crash, kind: crash, scope: { member: c-0 }, at: 25s }
`;
    const { variants } = simulated(spec, CONSTANT_STUDY.replace(/members: .*/, members)).report;
    const segments = variants[0]?.timeline?.lanes.find(({ label }) => label === "c-0")?.segments ?? [];
    expect(segments.slice(-3).map(({ text, to }) => [text.split(",")[0], Math.round(to)])).toEqual([
      ["learner", 15],
      ["follower", 25],
      ["down", 40],
    ]);
  });

  it("says so if a run has more changes than it keeps", () => {
    const spec = `  replications: 1
  etcd: { heartbeatInterval: 1ms, electionTimeout: 10ms, preVote: false }
  clients: [{ name: writer, centre: a, pause: 400ms }]
  events: [{ name: cut, kind: isolate, scope: { member: c-0 }, at: 0s }, { name: crash, kind: crash, scope: { member: b-0 }, at: 0s }]
`;
    const {
      runs: [run],
      report: {
        variants: [variant],
      },
    } = simulated(spec);
    expect(run?.history?.changes).toHaveLength(HISTORY_LENGTH_MAX);
    for (const { segments } of variant?.timeline?.lanes ?? [])
      expect(segments.at(-1)).toMatchObject({
        from: (run?.history?.untilUs ?? 0) / SECOND,
        to: 40,
        health: "unknown",
      });
  });
});

describe("a ranking by the worst case", () => {
  it("names the value that is better under most circumstances", () => {
    // A short timeout elects a new leader sooner, but no leader holds on over the slowest link.
    const { report } = simulated(
      `${ISOLATION}  rankBy: timeout
  vary:
    timeout:
      long: { spec.etcd.electionTimeout: 4s }
      short: { spec.etcd.electionTimeout: 200ms, spec.etcd.heartbeatInterval: 20ms }
    spec.network.betweenCentres.oneWay: [1ms, 2ms, 300ms]
`.replace("replications: 3", "replications: 1"),
    );
    const rival = report.comparison.reasons.flat().find(({ text }) => /short .* 2 of the 3 /.test(text));
    expect(rival?.rank).toBeLessThan(1);
    expect(rival?.text).toMatchSnapshot();
  });
});

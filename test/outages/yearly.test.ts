import { describe, expect, it } from "vitest";
import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import { present } from "../../src/base/assert.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { separateFailuresOf } from "../../src/experiments/statistics/failure-runs.ts";
import { RECOVERY_COLUMNS, recoveryCsvRows } from "../../src/outages/recovery-csv.ts";
import type { RecoveryTable } from "../../src/outages/types.ts";
import { yearlyAvailability } from "../../src/outages/yearly.ts";
import { availabilityText, rtoCell, yearlyCell, yearlySentences } from "../../src/report/recovery-text.ts";
import { trialFacts } from "../hand-made.ts";
import { IN_CENTRE_A, ONE_PER_CENTRE, runsOf, SERVICE, type Setup, scenarioOf } from "./yearly-support.ts";

const YEAR = 365 * 86_400;
const NODE_OF_APP = { kind: "power", scope: { nodeOf: "deployment/default/app" }, at: "3m" };
const CENTRE_A = { kind: "power", scope: { centre: "a" }, at: "3m" };
const LINK = { kind: "linkDown", scope: { between: ["a", "users"] }, at: "3m" };
/** Without TCP's back-off, requests fail exactly while a link is down. */
const NO_BACK_OFF = { network: { healRetransmission: false } };
const PINNED: Setup = { pod: IN_CENTRE_A, spec: NO_BACK_OFF };

const containing = (...values: string[]) => values.map((value) => expect.stringContaining(value));

async function tableOf(scenario: ScenarioModel): Promise<RecoveryTable> {
  const { model, policies } = scenario;
  const sources = {
    ...trialFacts({ horizonUs: model.horizonUs }),
    runs: await runsOf(scenario),
    verdicts: [],
    separateFailures: separateFailuresOf(model),
  };
  return present(recoveryTable(sources, policies[0]?.name ?? ""), "a table");
}

/** Returns the mean downtime of one occurrence, in seconds. */
async function costOf(setup: Setup, failure: object, timeToRepair: unknown): Promise<number> {
  const [run] = await runsOf(scenarioOf(setup, [{ ...failure, timeToFailure: "1y", timeToRepair }]));
  return present(run?.failureCost?.services[0], "a cost").downtimeUs / 1e6;
}

/** Returns the downtime of an ordinary run, in seconds, from its count of failed requests. */
async function countedOf(setup: Setup, failure: object, horizon: string): Promise<number> {
  const [run] = await runsOf(scenarioOf(setup, [failure], { horizon }));
  return present(run?.requests?.[0], "requests").failed / 10;
}

describe("the downtime of one occurrence", () => {
  it("equals that of a run that is long enough to contain the repair", async () => {
    const counted = await countedOf(PINNED, { ...CENTRE_A, for: "5h" }, "6h");
    expect(counted).toBeGreaterThan(5 * 3_600);
    // The kubelet's and the controllers' periods have another phase at the repair.
    expect(Math.abs((await costOf(PINNED, CENTRE_A, "5h")) - counted)).toBeLessThan(20);
  });

  it("does not depend on a repair that comes after the cluster has recovered", async () => {
    const counted = await countedOf({}, NODE_OF_APP, "15m");
    expect(await costOf({}, NODE_OF_APP, "20m")).toBeCloseTo(counted, 3);
    expect(await costOf({}, NODE_OF_APP, { uniform: { min: "1h", max: "24h" } })).toBeCloseTo(counted, 3);
  });

  it("is weighted by the fraction of requests that fail", async () => {
    expect(await costOf({ replicas: 3, pod: ONE_PER_CENTRE, spec: NO_BACK_OFF }, LINK, "1m")).toBeCloseTo(
      20,
      3,
    );
  });

  it("is m(1 - exp(-T/m)) if an outage ends after T or with an exponential repair of mean m", async () => {
    const setup = { replicas: 3, pod: ONE_PER_CENTRE };
    const shift = { name: "shift", at: "3m", after: "5m", do: [{ drain: { centre: "a" } }] };
    const drained = { ...setup, spec: { ...NO_BACK_OFF, actors: [shift] } };
    const limit = 3 * (await countedOf(drained, LINK, "15m"));
    expect(limit).toBeGreaterThan(300);
    const cost = await costOf(drained, LINK, { exponential: { mean: "4m" } });
    expect(cost / ((240 * (1 - Math.exp(-limit / 240))) / 3)).toBeCloseTo(1, 2);
  });
});

describe("the yearly availability", () => {
  const link = { ...LINK, separateRuns: true };

  it("is MTTF / (MTTF + MTTR) if requests fail exactly while a link is down", async () => {
    const rates = { timeToFailure: "99d", timeToRepair: { exponential: { mean: "1d" } } };
    const table = await tableOf(scenarioOf(PINNED, [{ ...link, ...rates, name: "link" }]));
    expect(table.yearly?.services[0]?.availability).toBeCloseTo(0.99, 6);
    expect(yearlySentences(table)).toEqual(containing("99 % (3d 16h a year), from link", "30m"));
    const [row = []] = recoveryCsvRows(table);
    expect(row[RECOVERY_COLUMNS.indexOf("downtimeCertainty")]).toBe("settled");
  });

  it("adds up the failures, and names the largest, the overlaps and those without rates", async () => {
    const scenario = scenarioOf(PINNED, [
      { ...link, name: "short", timeToFailure: "8759h55m", for: "5m" },
      { ...link, name: "long", timeToFailure: "875h", for: "1h" },
      { ...link, name: "unrated" },
    ]);
    const table = await tableOf(scenario);
    const cells = Object.fromEntries(table.failures.map((one) => [one.failure, yearlyCell(one)]));
    expect(cells).toEqual({ short: "5m", long: "10h", unrated: "–" });
    expect(table.yearly?.overlapSeconds).toBeCloseTo(20 * 60 * (1.25 / 876), 6);
    expect(yearlySentences(table)).toEqual(
      containing("99.88 % (10h 05m a year), mostly from long", "30m", " 2s", "unrated"),
    );
    expect(yearlySentences(table)).toMatchSnapshot();
  });

  it("counts a failure once for each target that it stands for", async () => {
    const scenario = scenarioOf(PINNED, [{ ...link, timeToFailure: "8759h55m", for: "5m" }]);
    const failures = scenario.model.failures.map((failure) => ({ ...failure, standsFor: 3 }));
    const yearly = yearlyAvailability(await runsOf({ ...scenario, model: { ...scenario.model, failures } }));
    const each = (20 * 60) / YEAR;
    expect(yearly?.services[0]?.downtime.seconds).toBeCloseTo(900, 0);
    expect(yearly?.overlapSeconds).toBeCloseTo(YEAR * (3 * each ** 2 - 2 * each ** 3), 9);
  });

  it("does not exist without rates", async () => {
    const table = await tableOf(scenarioOf(PINNED, [link]));
    expect(table.yearly).toBeUndefined();
    expect(yearlySentences(table)).toEqual([]);
  });

  it("does not shorten the RTO by a repair that is short by chance", async () => {
    const rates = { timeToFailure: "1y", timeToRepair: { uniform: { min: "1s", max: "10m" } } };
    const [outcome] = (await tableOf(scenarioOf(PINNED, [{ ...link, ...rates }]))).failures;
    expect(outcome?.rto?.value).toBeGreaterThanOrEqual(0.99 * 600);
    expect(rtoCell(present(outcome, "a failure"))).toBe("until repair");
  });

  it("is only a bound if the Service stays down after the repair", async () => {
    const failure = { ...CENTRE_A, name: "a", timeToFailure: "1y", for: "10m" };
    const table = await tableOf(scenarioOf({ ...PINNED, kind: "Pod" }, [failure]));
    expect(yearlySentences(table)).toEqual(containing("at most 99.9952 % (> 25m a year)", "app"));
    expect(yearlySentences(table)).toMatchSnapshot();
  });

  it("is uncertain if the outage ends just before the late repair, until the horizon is raised", async () => {
    const tolerations = [
      {
        key: "node.kubernetes.io/unreachable",
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: 1_650,
      },
    ];
    const failures = [{ ...NODE_OF_APP, timeToFailure: "1y", for: "8h" }];
    const downtimeWith = async (horizon: string) =>
      (await tableOf(scenarioOf({ pod: { tolerations } }, failures, { horizon }))).failures[0]
        ?.downtimePerYear;
    expect((await downtimeWith("15m"))?.certainty).toBe("unsettled");
    const settled = await downtimeWith("40m");
    expect(settled?.certainty).toBe("settled");
    expect(settled?.seconds).toBeLessThan(1_800);
  });

  it("does not charge a failure with the requests that fail without it", async () => {
    const scale = (at: string, replicas: number) => ({
      name: `scale-to-${replicas}`,
      at,
      do: [{ scale: { of: "deployment/default/app", replicas } }],
    });
    const setup = { ...PINNED, spec: { actors: [scale("5m", 0), scale("8m", 1)] } };
    const harmless = { kind: "power", scope: { centre: "b" }, at: "3m", timeToFailure: "1d", for: "1h" };
    const table = await tableOf(scenarioOf(setup, [harmless]));
    expect(table.yearly?.services[0]?.downtime.seconds).toBe(0);
    expect(yearlySentences(table)[1]).toMatch(
      /^Without any failure, [67]\.?\d? % of the requests to app fail\.$/,
    );
  });

  it("is 0 for a Service that is down without any failure", async () => {
    const setup = { pod: { nodeSelector: { missing: "label" } } };
    const table = await tableOf(scenarioOf(setup, [{ ...CENTRE_A, timeToFailure: "published" }]));
    expect(table.failures[0]?.downtimePerYear).toBeUndefined();
    expect(table.yearly?.services).toMatchObject([{ of: SERVICE, availability: 0, dominant: null }]);
  });

  it("is never rounded up to 100 percent", () => {
    const downtime = { seconds: 3, certainty: "settled" } as const;
    const year = { of: SERVICE, downtime, availability: 1 - 3 / YEAR, dominant: null, failingAnyway: 0 };
    expect(availabilityText(year)).toBe("99.9999905 % (3s a year)");
  });
});

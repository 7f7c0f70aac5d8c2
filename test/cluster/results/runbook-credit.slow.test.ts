import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import type { PairedRuns } from "../../../src/cluster/paired-runs.ts";
import { isSurelyLonger } from "../../../src/cluster/results/runbook-credit.ts";
import { pairedRunsOf, runModel, tablesOf } from "../../../src/cluster/simulate.ts";
import { quorumOutcomes } from "../../../src/outages/aftermath.ts";
import { recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { disasterResults } from "../../../src/outages/timeline.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { workloadOf } from "../../small-scenario.ts";
import { CITY_LOST, SCALE_STANDBY, twoSites } from "../manual-actions/runbook-support.ts";
import { compiledOf } from "../scenarios.ts";

function outcomeOf(spec: object, service = "web", replication = 0) {
  const { model, policies } = compiledOf(JSON.stringify(twoSites({ failures: [CITY_LOST], ...spec })));
  const policy = present(policies[0], "a policy");
  const paired = pairedRunsOf(model, policy, replication, {}, registryWith());
  const lengths: number[] = [];
  const simulate: PairedRuns["simulate"] = (change, untilUs) => {
    if (change.actors !== undefined) lengths.push(untilUs / model.horizonUs);
    return paired.simulate(change, untilUs);
  };
  const run = tablesOf(runModel(model, policy, replication), model, replication, { ...paired, simulate });
  const [of, facts] = [`service/default/${service}`, trialFactsOf({ model, evidence: {} })];
  const rto = recoveryTimeOf(run, of, facts);
  const { timeline } = disasterResults([run], { of, rto }, facts);
  return {
    run,
    paired,
    timeline,
    lengths,
    end: rto.end,
    seconds: rto.value,
    steps: timeline?.stages.flatMap(({ runbook, step }) => (step ? `${runbook}: ${step}` : [])) ?? [],
    quorums: quorumOutcomes([run], facts).map(({ lostFor }) => lostFor.end),
  };
}

const actor = (name: string, at: string | string[], ...steps: object[]) => ({ name, at, do: steps });
const serviceOf = (name: string, selector: object) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector, ports: [{ port: 80 }] },
});

const FAR = { node: "far-app-0" };
const SCALED = "scale standby to 2";
const NODE_LOST = { name: "lost", kind: "power", scope: { nodeOf: "deployment/default/web" }, at: "2m" };
const DELETE = { deletePods: { of: "deployment/default/web", force: true } };
const ETCD = { controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } } };

/** The only pod is evicted and replaced about 5m 50s after its node is lost. The far node stays empty. */
const ONE_POD = {
  failures: [NODE_LOST],
  workload: {
    objects: [
      workloadOf("web", 1, { nodeSelector: { "topology.kubernetes.io/region": "city" } }),
      serviceOf("web", { app: "web" }),
    ],
    traffic: [{ service: "default/web", from: { city: "10/s" }, inCluster: true }],
  },
};

describe("a runbook gets no credit", () => {
  it("for the drain of an empty node, which one paired run shows", () => {
    const outcome = outcomeOf({ ...ONE_POD, actors: [actor("chores", "7m", { drain: FAR })] });
    expect(outcome).toMatchObject({ end: "automatic", steps: [], lengths: { length: 1 } });
  });

  it("and costs no run if it only waits during the outage", () => {
    const actors = [actor("chores", "90s", { cordon: FAR }, { wait: "2m" }, { wait: "8m" }, { drain: FAR })];
    expect(outcomeOf({ ...ONE_POD, actors })).toMatchObject({ end: "automatic", lengths: [] });
  });

  it("for undoing its own step, while another runbook ends the outage", () => {
    const chores = actor("chores", "4m", { cordon: FAR }, { wait: "60.2s" }, { uncordon: FAR });
    const { steps } = outcomeOf({ actors: [actor("dr", "5m", SCALE_STANDBY), chores] });
    expect(steps).toEqual([`dr: ${SCALED}`]);
  });

  it("for a quorum that the repair restores", () => {
    const actors = [actor("dr", "3m", { addNodes: { like: "far-app-0", count: 1 }, duration: "10s" })];
    const outcome = outcomeOf({ ...ETCD, failures: [{ ...CITY_LOST, for: "3m" }], actors });
    expect(outcome).toMatchObject({ end: "repair", quorums: ["repair"] });
  });
});

describe("a runbook gets credit", () => {
  it("up to the last step that was needed", () => {
    const cordon = (node: string) => ({ cordon: { node } });
    const actors = [actor("dr", "5m", cordon("a-app-0"), SCALE_STANDBY, cordon("b-app-0"))];
    expect(outcomeOf({ actors })).toMatchObject({
      end: "operator",
      steps: ["dr: cordon node a-app-0", `dr: ${SCALED}`],
      lengths: { length: 3 },
    });
  });

  it("if it surely saves a few seconds", () => {
    const { seconds } = outcomeOf(ONE_POD);
    const helped = outcomeOf({ ...ONE_POD, actors: [actor("dr", `${Math.round(108 + seconds)}s`, DELETE)] });
    expect(seconds - helped.seconds).toBeLessThan(10);
    expect(helped.end).toBe("operator");
  });

  it("although a second one would have done the same", () => {
    const actors = [actor("one", "5m", SCALE_STANDBY), actor("two", "5m", SCALE_STANDBY)];
    expect(outcomeOf({ actors })).toMatchObject({ end: "operator", steps: [`one: ${SCALED}`] });
  });

  it("for the execution that helped", () => {
    const { timeline } = outcomeOf({ actors: [actor("dr", ["5m", "301s", "10m"], SCALE_STANDBY)] });
    expect(timeline?.steps.map(({ isStage }) => isStage)).toEqual([true, false, false]);
  });

  it("for ending an outage that it has prolonged", () => {
    const city = { site: "city" };
    const actors = [actor("dr", "3m", { cordon: city }, { wait: "8m" }, { uncordon: city })];
    expect(outcomeOf({ ...ONE_POD, actors }).steps.at(-1)).toBe("dr: uncordon the nodes of city");
  });

  it("if another one had to wait for it", () => {
    const actors = [
      actor("pods", "3m", SCALE_STANDBY),
      actor("etcd", "5m", { forceNewCluster: "etcd-far-0" }),
    ];
    expect(outcomeOf({ ...ETCD, actors })).toMatchObject({
      steps: ["etcd: restart etcd from etcd-far-0", `pods: ${SCALED}`],
      quorums: ["operator"],
    });
  });
});

describe("a saving", () => {
  it.each([
    [[180], true],
    [[100, 100], true],
    [[2, 2, 2, 2, 2, 2, 2, 2], true],
    [[40, -3], false],
    [[9, 9, 9, 9, 9, 9, 9, 1], false],
  ])("of %j seconds in pairs of runs is sure: %s", (savings, isSure) => {
    const pairOf = (sample: number) =>
      [present(savings[sample], "a pair"), 0].map((one) => ({ lengthUs: one * SECOND, needsRepair: false }));
    expect(isSurelyLonger(pairOf)).toBe(isSure);
  });

  it("is not refuted by a pair in which neither run recovers", () => {
    const ongoing = { lengthUs: 900 * SECOND, needsRepair: false, isOngoing: true } as const;
    const ended = { lengthUs: 800 * SECOND, needsRepair: false };
    expect(isSurelyLonger((sample) => [ongoing, sample === 1 ? ongoing : ended])).toBe(true);
    expect(isSurelyLonger(() => [ongoing, ongoing])).toBe(false);
  });

  it("is confirmed in runs whose delays differ only from a given time on", () => {
    const { paired } = outcomeOf(ONE_POD);
    const [first, second] = [0, 1].map(
      (sample) =>
        paired.simulate({ reseededUs: sample === 0 ? [] : [5 * MINUTE + sample] }, 9 * MINUTE).results(0)
          .pods,
    );
    expect(first?.map(({ scheduledUs }, index) => scheduledUs === second?.[index]?.scheduledUs)).toEqual([
      true,
      false,
    ]);
  });
});

it("credits a runbook only for those Services of a workload that needed it", () => {
  const { workload } = (twoSites({}) as { spec: typeof ONE_POD }).spec;
  const spec = {
    failures: [{ ...CITY_LOST, for: "4m" }],
    actors: [actor("dr", "5m", SCALE_STANDBY)],
    workload: {
      objects: [...workload.objects, serviceOf("local", { app: "web" })],
      traffic: [...workload.traffic, { service: "default/local", from: { city: "10/s" } }],
    },
  };
  expect(outcomeOf(spec)).toMatchObject({ end: "operator", steps: [`dr: ${SCALED}`] });
  expect(outcomeOf(spec, "local")).toMatchObject({ end: "repair", steps: [] });
});

it.each([
  ["all", DELETE, 12],
  ["none", { drain: FAR }, 0],
])("limits the paired runs of a long run, and credits %s of its outages", (_, step, count) => {
  const at = Array.from({ length: 12 }, (_, day) => `${24 * (day + 1)}h`);
  const { run, lengths } = outcomeOf({
    ...ONE_POD,
    horizon: "300h",
    metrics: { seriesInterval: "1h" },
    failures: [{ ...NODE_LOST, at, for: "20m" }],
    actors: [{ ...actor("on-call", at, step), after: "2m" }],
  });
  expect(run.facts?.endedByRunbooks).toHaveLength(count);
  expect(lengths.reduce((sum, one) => sum + one)).toBeLessThanOrEqual(5);
});

describe("a quorum that is forced shortly before the city returns", () => {
  const of = "statefulset/default/db";
  const spread = {
    maxSkew: 1,
    topologyKey: "topology.kubernetes.io/zone",
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app: "db" } },
  };
  const drill = (profile: string, ...later: object[]) => ({
    kubelet: { boot: "1s" },
    applications: { rules: [{ of, profile, primaryIn: ["a"] }] },
    data: [{ of, writes: "2/s", size: "50MB" }],
    failures: [{ ...CITY_LOST, for: "70s" }, ...later],
    actors: [actor("dr", "160s", { forceQuorum: { of, in: "far" } })],
    workload: {
      objects: [
        workloadOf("db", 3, { topologySpreadConstraints: [spread] }, "StatefulSet"),
        serviceOf("db", { app: "db" }),
      ],
      traffic: [{ service: "default/db", from: { far: "2/s" } }],
    },
  });

  it("ends the outage, although the returning members fail some requests", () => {
    const spec = { ...drill("galera"), controlPlane: { managed: true } };
    const outcomes = [0, 1, 2, 3].map((replication) => outcomeOf(spec, "db", replication));
    expect(Math.max(...outcomes.map(({ seconds }) => seconds))).toBeGreaterThan(70);
    for (const { end, steps } of outcomes)
      expect([end, steps]).toEqual(["operator", ["dr: force a quorum of db in far"]]);
  });

  it("was triggered, although a later failure is the worst", () => {
    const later = { name: "far-lost", kind: "power", scope: { centre: "far" }, at: "870s" };
    expect(outcomeOf(drill("mongodb", later), "db")).toMatchObject({
      end: "none",
      timeline: { notTriggered: [] },
    });
  });
});

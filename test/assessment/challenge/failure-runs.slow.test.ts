/** The search covers the failures of a file as they are written, and no others. */

import { describe, expect, it } from "vitest";
import { failureFamilies } from "../../../src/assessment/challenge/failure-families.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { turnsOf } from "../../../src/cluster/horizon/failure-turns.ts";
import { withFields } from "../../../src/experiments/input/derived-scenario.ts";
import { riskClause, riskGroups } from "../../../src/report/risk-text.ts";
import { serviceOf, sizedWorkload, workloadOf } from "../../small-scenario.ts";
import { sampleNoHistory } from "./no-history.ts";
import { challengeOf, HOST, openedOf, resultOf, rto, samplesOf, specOf, spread, ZONE } from "./support.ts";

sampleNoHistory();

const objectives = [rto("deployment/default/web", { under: undefined })];
const webWith = (pod: object) => [workloadOf("web", 2, pod), serviceOf("web")];
const power = (scope: object, more: object = {}) => ({ kind: "power", scope, at: "3m", ...more });
const alone = { separateRuns: true };

/** The scenario's own runs count too, so that the seed does not matter. */
async function risksOf(spec: object) {
  const options = { isWanted: () => true, depth: "placements", purpose: "plan" } as const;
  return (await challengeOf(spec, options, false)).risks;
}

describe("two pods that can share a centre are at risk", () => {
  it.each([
    [
      "if it fails after another in the same run",
      [power({ centre: "b" }, { for: "30s" }), power({ centre: "c" }, { at: "5m" })],
    ],
    [
      "beside a failure with two times",
      [power({ node: "a-w-0" }, { ...alone, at: ["3m", "6m"], for: "30s" }), power({ centre: "b" }, alone)],
    ],
    ["if its nodes are named one by one", [power({ all: [{ node: "b-w-0" }, { node: "b-w-1" }] })]],
  ])("%s, and the witness fails", async (_, failures) => {
    const spec = specOf(webWith(spread("web", HOST, "DoNotSchedule")), { failures, objectives });
    const [risk] = await risksOf(spec);
    expect(risk).toMatchObject({ count: 2, size: 2 });
    const witness = withFields(
      (await openedOf(spec, false)).opened.parsed.scenario,
      risk?.witness.fields ?? {},
    );
    expect((await resultOf(witness.spec)).answer.judgement.result).toBe("missed");
  });
});

it("joins the places that fail together, apart from one that fails later", async () => {
  const failures = [
    power({ centre: "a" }, { for: "5m" }),
    power({ centre: "c" }, { for: "5m" }),
    power({ centre: "b" }, { at: "9m", for: "10s" }),
  ];
  const { model } = (await openedOf(specOf(webWith({}), { failures }), false)).version.compiled;
  const places = failureFamilies(turnsOf(model), model, false).map(({ placeOf }) => placeOf("a-w-0"));
  expect(places).toEqual(["centre a", "centre a and centre c", "centre a, centre c and centre b"]);
});

it("finds that all pods of a Service can be Pending in a full cluster", async () => {
  const objects = [sizedWorkload("web", 3, 2), serviceOf("web"), sizedWorkload("worker", 12, 2)];
  const requirements = { recoverFrom: ["anyCentre"], allowPending: ["default/*"] };
  const { risks } = await challengeOf(specOf(objects, { requirements }, {}, { a: 1, b: 1, c: 1 }), {
    depth: "placements",
  });
  expect(risks.map(riskClause)).toContain("in a new cluster, all 3 pods of web can be Pending");
  expect(
    riskGroups(risks)
      .map(({ fix }) => fix)
      .join(),
  ).toContain("a longer warmUp");
});

it("finds gathered pods beside unrelated Services that are Pending, and blames only them", async () => {
  const high = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "high" },
    value: 10,
  };
  const objects = [
    high,
    ...webWith({ ...spread("web", HOST, "DoNotSchedule"), priorityClassName: "high" }),
    ...Array.from("abcdefghijkl", (name) => [sizedWorkload(name, 1, 6), serviceOf(name)]).flat(),
  ];
  const risks = await risksOf(specOf(objects, { objectives, failures: [power({ centre: "a" })] }));
  expect(risks.map(riskClause)).toEqual(["in a new cluster, both pods of web can be in centre a"]);
  const ofVariants = ["x", "y"].flatMap((candidate) => risks.map((risk) => ({ ...risk, candidate })));
  expect(riskGroups(ofVariants).map(({ sentence }) => sentence)).toEqual([
    expect.stringMatching(/^With x and y, in a new/),
  ]);
});

it("counts only the running pods of a workload in a full cluster", async () => {
  const objects = [sizedWorkload("web", 3, 2), serviceOf("web"), sizedWorkload("worker", 11, 2)];
  const { risks } = await challengeOf(specOf(objects, { objectives }, {}, { a: 1, b: 1, c: 1 }), {
    depth: "placements",
  });
  expect(risks.map(riskClause).join()).toContain("the only running pod of web");
});

describe("two pods that can share a node", () => {
  const objects = [
    ...webWith({ ...spread("web", ZONE, "ScheduleAnyway"), nodeSelector: { [ZONE]: "a" } }),
    sizedWorkload("large", 2, 5),
  ];
  const risksUnder = (...failures: object[]) =>
    risksOf(specOf(objects, { failures, objectives }, {}, { a: 2, b: 1 }));

  it("are at risk under a lasting loss that follows a reboot in the list", async () => {
    const lasting = power({ eachNode: true }, alone);
    expect(await risksUnder({ ...lasting, for: "30s" }, lasting)).toHaveLength(1);
  });

  it("are at risk if it is isolated", async () => {
    expect(await risksUnder(power({ eachNode: true }, { ...alone, kind: "isolate" }))).toHaveLength(1);
  });

  it("are not at risk if only a node fails on which they cannot run", async () => {
    expect(await risksUnder(power({ node: "b-w-0" }))).toEqual([]);
  });
});

describe("the samples", () => {
  const samplesIn = async (spec: object, atUs = 3 * MINUTE) =>
    (await samplesOf((await openedOf(spec, false)).version, atUs)).samples;

  it("give a node to a pod that is Pending in the scenario's own run, and leave another Pending", async () => {
    const samples = await samplesIn(
      specOf([sizedWorkload("one", 1, 6), sizedWorkload("two", 1, 6)], {}, {}, { a: 1 }),
    );
    const running = samples.map(({ clusters }) => clusters[0]?.layout.map(({ workload }) => workload).join());
    expect(new Set(running)).toEqual(new Set(["deployment/default/one", "deployment/default/two"]));
  });

  it.each([
    [2, 1],
    [1, 2],
  ])("with an autoscaler of up to %i nodes give the only node to %i of the pods", async (max, count) => {
    const objects = [sizedWorkload("one", 1, 6), sizedWorkload("two", 1, 6)];
    const autoscaling = { nodes: { groups: [{ name: "w", max }] } };
    const samples = await samplesIn(specOf(objects, { autoscaling }, {}, { a: 1 }), MINUTE / 4);
    expect(new Set(samples.map(({ clusters }) => clusters[0]?.layout[0]?.workload)).size).toBe(count);
  });

  it("lack capacity only under the loss that comes with a drain", async () => {
    const actors = [
      { name: "drain", at: "2m", do: [{ drain: { node: "b-w-0" } }], onlyWith: [{ centre: "a" }] },
    ];
    const more = { actors, failures: [power({ eachCentre: true }, alone)], requirements: {} };
    const samples = await samplesIn(specOf([sizedWorkload("web", 3, 3)], more, {}, { a: 1, b: 1, c: 1 }));
    const lost = samples.flatMap(({ clusters }) => clusters[0]?.shortages ?? []).map(({ node }) => node);
    expect(new Set(lost)).toEqual(new Set(["a-w-0"]));
  });
});

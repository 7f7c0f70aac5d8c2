/** Tests the failure trials of scenarios with several clusters. */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { openLayoutsExperiment } from "../../src/app/experiments/layouts.ts";
import { selects } from "../../src/base/failures/failure-selectors.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { settlingUs } from "../../src/cluster/horizon/settling.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { compileWithFailures } from "../../src/outages/compile-failures.ts";
import { nodeKinds } from "../../src/outages/equivalent-machines.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import { yearlySentences } from "../../src/report/recovery-text.ts";
import { classifyFailure } from "../../src/scenario/failure-classes.ts";
import { Workspace } from "../app/cli/harness.ts";
import { MAIN, STANDBY, twoClusters } from "../cluster/cluster-set/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { outcomesOf } from "./trial-support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const fileOf = (name: string, spec: object): string =>
  join(
    workspace.folder,
    workspace.write(`${name}.yaml`, JSON.stringify({ ...twoClusters(spec), metadata: { name } })),
  );
const scenarioOf = (spec: object) => compiledOf(JSON.stringify(twoClusters(spec)));
const lost = (scope: object) => ({ kind: "power", scope, at: "2m" });
const ofClusters = (names: readonly string[]) => names.filter((name) => name.startsWith("cluster"));

async function standardFailures(spec: object) {
  const opened = await openScenario(
    fileOf("each", spec),
    { eachFailure: true, publishedRates: true },
    "first",
  );
  return (await compileWithFailures(opened)).compiled.model.failures;
}

describe("--each-failure", () => {
  it("tries the loss of each cluster without rates, and the nodes of all clusters", async () => {
    const failures = await standardFailures({});
    const unrated = failures.flatMap(({ name, expected }) => (expected ? [] : name));
    expect(ofClusters(unrated)).toEqual(["cluster main lost", "cluster dr lost"]);
    const nodes = failures.filter(({ targets }) => targets[0]?.kind === "node");
    expect(nodes.reduce((sum, { standsFor = 1 }) => sum + standsFor, 0)).toBe(7);
  });

  it("does not try the loss of the only cluster", async () => {
    const failures = await standardFailures({ clusters: [{ name: "all", centres: ["city", "remote"] }] });
    expect(ofClusters(failures.map(({ name }) => name))).toEqual([]);
  });

  it("tries it in a comparison with a layout that has several", async () => {
    const files = [fileOf("stretched", { clusters: undefined }), fileOf("standby", {})];
    const { setup } = await openLayoutsExperiment(files, { eachFailure: true });
    expect(setup.layouts.map(({ facts }) => ofClusters(facts?.separateFailures ?? []))).toEqual([
      ["cluster main lost"],
      ["cluster main lost", "cluster dr lost"],
    ]);
  });

  it("tells a node that a step names from the others of its cluster", () => {
    const actors = [{ name: "admin", at: "2m", cluster: "dr", do: [{ cordon: { node: "far-app-1" } }] }];
    const kinds = nodeKinds(scenarioOf({ actors }).model);
    expect(kinds.map((kind) => kinds.filter((other) => other === kind).length)).toEqual([
      2, 2, 2, 2, 2, 1, 2,
    ]);
  });
});

describe("the loss of a cluster", () => {
  it("is selected by anyCluster and by the cluster's name, and is not the loss of a node", () => {
    const { failures, topology } = scenarioOf({ failures: [lost({ cluster: "dr" })] }).model;
    const selectors = ["anyCluster", { cluster: "dr" }, { cluster: "main" }, "anyNode", "anyCentre"] as const;
    const selected = failures.flatMap((one) =>
      selectors.map((by) => selects(by, classifyFailure(one, topology))),
    );
    expect(selected).toEqual([true, true, false, false, false]);
  });

  it("needs no manual action if the other cluster serves the users, unlike a quorum that a running cluster lacks", () => {
    const failures = [lost({ cluster: "dr" }), lost({ centre: "a" })].map((one) => ({
      ...one,
      separateRuns: true,
    }));
    const outcomes = outcomesOf(scenarioOf({ failures }));
    expect(
      outcomes.map(({ failure, manualAction, noQuorum }) => [failure, manualAction, noQuorum?.censored]),
    ).toEqual([
      ["power-centre-a", "yes", true],
      ["power-cluster-dr", "no", false],
    ]);
  });
});

describe("the yearly availability", () => {
  it("says in its first sentences that it leaves out the loss of a cluster without a rate", () => {
    const service = { of: "service/default/web", availability: 1, dominant: null, failingAnyway: 0 };
    const services = [{ ...service, downtime: { seconds: 0, certainty: "settled" as const } }];
    const yearly = { services, overlapSeconds: 0, notIncluded: ["cluster dr lost"] };
    expect(yearlySentences({ yearly: { ...yearly, omitsClusterLoss: true } })[0]).toContain(
      "loss of a cluster",
    );
    expect(yearlySentences({ yearly })[0]).not.toContain("loss of a cluster");
  });
});

describe("the time to settle", () => {
  it("follows the slowest timers of any cluster", () => {
    const controlPlane = { controllerManager: { nodeMonitorGracePeriod: "20m" } };
    const { model } = scenarioOf({ clusters: [MAIN, { ...STANDBY, controlPlane }] });
    expect(settlingUs(model)).toBeGreaterThan(25 * MINUTE);
  });

  it("waits for a provider's repair only in that provider's cluster", () => {
    const failures = [lost({ node: "a-app-0" }), lost({ node: "far-app-0" })];
    const { model } = scenarioOf({ clusters: [MAIN, { ...STANDBY, provider: "gke" }], failures });
    expect(trialFactsOf({ model, evidence: {} }).failures?.map(({ getsHelp }) => getsHelp)).toEqual([
      false,
      true,
    ]);
  });
});

/** A sample in which a tenant finds no node is replayed as it was sampled, and the answer names that weakness. */
import { afterAll, expect, it } from "vitest";
import { placementFields } from "../../../src/assessment/challenge/witness.ts";
import { brokenRulesIn } from "../../../src/assessment/judgement/isolation.ts";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { compileWith } from "../../../src/experiments/input/derived-scenario.ts";
import { samplingSteps, startedIn } from "../../../src/placement/sampling/samples.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { seconds } from "../../hand-made.ts";
import { app } from "../../outages/company.ts";
import { openedOf, specOf, textOf } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const [PAY, GUEST] = ["deployment/default/pay", "deployment/default/guest"];

/** `pay` has a pod for each of the four nodes. */
function tenants(domain: string, more: object = {}) {
  const isolation = [{ name: "cards", of: PAY, apartFrom: GUEST, in: domain }];
  const objects = [...app("guest", 2), ...app("pay", 4)];
  return specOf(objects, { isolation, warmUp: "1m", horizon: "2m", ...more }, {}, { a: 2, b: 2 });
}

it.each(["node", "centre"])("breaks no rule for each %s in the replay of any sample", async (domain) => {
  const { opened, version } = await openedOf(tenants(domain), false);
  const policy = present(version.compiled.policies[0], "there is a policy");
  const { model } = version.compiled;
  const options = {
    model,
    policy,
    registry: registryWith(),
    atUs: seconds(60),
    hasHistory: false,
    countsPods: true,
  };
  const samples = samplingSteps(startedIn(options, 0), options).flatMap((step) => step());
  const distinct = Map.groupBy(samples, (sample) => JSON.stringify(placementFields(opened, sample)));
  const incomplete = [...distinct.values()]
    .flatMap((equal) => equal.slice(0, 1))
    .filter(({ clusters }) => clusters.some(({ layout }) => layout.length < 6));
  expect(incomplete.length).toBeGreaterThan(0);
  for (const sample of incomplete) {
    const { compiled } = compileWith(opened, placementFields(opened, sample));
    const run = simulate(compiled.model, policy, 0);
    const pending = run.metrics.find(({ metric, of }) => metric === "podsPendingAtEnd" && of === "cluster");
    const placed = sample.clusters.flatMap(({ layout }) => layout).length;
    expect([brokenRulesIn(run), pending?.value]).toEqual([[], 6 - placed]);
  }
});

it("says that the tenant can find no node", async () => {
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "90s" }];
  const objectives = [{ metric: "rto", of: PAY, atMost: "10m" }];
  const spec = tenants("node", { failures, objectives, horizon: "10m", replications: 1 });
  const { stdout } = await workspace.inFolder("run", workspace.write("tenants.yaml", textOf(spec)));
  expect(stdout.replace(/\s+/g, " ")).toMatch(/guest can find no node.*anti-affinity.*Give guest nodes/);
});

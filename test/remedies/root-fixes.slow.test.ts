/** The diagnosis of each design asks for its fix, and a simulation shows that the fix helps. */

import { afterAll, expect, it } from "vitest";
import { assess } from "../../src/assessment/assess.ts";
import { needsOf } from "../../src/assessment/fixes/needs.ts";
import { compactRun } from "../../src/assessment/own-runs.ts";
import { resultsOfAssessment, type VersionResults } from "../../src/assessment/version-results.ts";
import { present } from "../../src/base/assert.ts";
import { failedIn } from "../../src/base/metrics/causes.ts";
import { sumOf } from "../../src/base/units/lists.ts";
import { ChangeSet, changeText } from "../../src/remedies/fixes/change-set.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { Workspace } from "../app/cli/harness.ts";
import { warnedIn } from "../simplifications/evidence.ts";
import {
  LACKS_CONFIG_MAP,
  onePodStore,
  ROOT_DESIGNS,
  type RootDesign,
  scenarioOfRoot,
  TWO_ZONES,
} from "./root-designs.ts";
import { openedIn } from "./situations.ts";
import { STORE, WEB } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** A fix must remove at least a tenth of the harm. */
const HARM_FRACTION_MAX = 0.9;

const CASES = Object.entries<readonly RootDesign[]>(ROOT_DESIGNS).flatMap(([fix, designs]) =>
  designs.map((design, index) => ({ fix, design, number: index + 1 })),
);

it.each(CASES)("$fix helps with its design $number", async ({ fix, design }) => {
  const { original, before, need } = await diagnosed(design, fix);
  const harms = new Map<string, number>();
  for (const alternative of FIXES[need.fix].alternatives) {
    const candidate = original.with(need, alternative);
    if (candidate === undefined) continue;
    const changes = candidate.shown();
    // The report counts the cost of further pods itself.
    if (!fix.endsWith("Replicas"))
      expect(
        changes.flatMap(({ caveats }) => caveats),
        "its cost",
      ).not.toEqual([]);
    // The search asks again after every change.
    if (FIXES[need.fix].units === undefined && design.isAmount !== true)
      expect(candidate.with(need, alternative)?.shown()).toBeUndefined();
    harms.set(changes.map(changeText).join("; "), harmIn(await simulated(candidate), design));
  }
  expect(Math.min(...harms.values())).toBeLessThan(HARM_FRACTION_MAX * harmIn(before, design));
  expect([...harms.keys()]).toMatchSnapshot();
});

it("adds no zone that the scenario's failures would spare", async () => {
  const failures = ["a", "b"].map((zone) => ({
    kind: "power",
    scope: { zone },
    at: "70s",
    separateRuns: true,
  }));
  const design = { ...TWO_ZONES, spec: { ...TWO_ZONES.spec, failures, replications: 2 } };
  const { original, need } = await diagnosed(design, "thirdPlace");
  const obstacles: string[] = [];
  const candidates = FIXES.thirdPlace.alternatives.map((alternative) =>
    original.with(need, alternative, (text) => obstacles.push(text)),
  );
  expect([candidates, obstacles]).toEqual([[undefined], [expect.stringContaining("would never fail")]]);
});

it("lets the loss of each zone take the new zone too", async () => {
  const failures = [{ kind: "power", scope: { eachZone: true }, at: "70s", separateRuns: true }];
  const { original, need } = await diagnosed(
    { ...TWO_ZONES, spec: { ...TWO_ZONES.spec, failures } },
    "thirdPlace",
  );
  const candidate = original.with(need, present(FIXES.thirdPlace.alternatives[0], "it has an alternative"));
  expect(candidate?.hasWorkByHand()).toBe(true);
  expect((await candidate?.files.compile())?.compiled.model.failures).toHaveLength(3);
});

it("creates the ConfigMap that a standby lacks, which ends the doubt", async () => {
  const original = new ChangeSet(await openedIn(workspace, scenarioOfRoot(LACKS_CONFIG_MAP)));
  const { model, runs } = await simulated(original);
  const need = {
    fix: "missingObjects",
    subject: WEB,
    model,
    run: present(runs[0], "it has a run"),
    failures: [],
  } as const;
  const candidate = original.with(
    need,
    present(FIXES.missingObjects.alternatives[0], "it has an alternative"),
  );
  const fixed = await present(candidate, "it applies").files.compile();
  const { compiled } = await original.files.compile();
  expect([compiled, fixed.compiled].map((version) => warnedIn(version).length)).toEqual([1, 0]);
});

it.each([
  ["zone", { zone: "a" }, "ebs.csi.aws.com"],
  ["node", { node: "a-w-0" }, "rancher.io/local-path"],
])("restores a store with one pod from a backup after the loss of its %s", async (_, scope, provisioner) => {
  const original = new ChangeSet(await openedIn(workspace, scenarioOfRoot(onePodStore(scope, provisioner))));
  const before = await simulated(original);
  const need = present(
    needsOf(before, { kind: "data", of: STORE }).find(({ fix }) => fix === "backupAndRestore"),
    "the diagnosis asks for it",
  );
  const candidate = original.with(need, present(FIXES[need.fix].alternatives[0], "it has an alternative"));
  const after = await simulated(present(candidate, "it applies"));
  const [lost, restored] = [before, after].map(
    ({ table }) => table.failures[0]?.stores.find(({ store }) => store === STORE)?.rpo,
  );
  expect([lost?.censored, restored?.censored]).toEqual([true, false]);
  // The backup is taken every hour.
  expect(restored?.value).toBeLessThanOrEqual(3600);
});

async function diagnosed(design: RootDesign, fix: string) {
  const original = new ChangeSet(await openedIn(workspace, scenarioOfRoot(design)));
  const before = await simulated(original);
  const needs = (["requests", "state"] as const).flatMap((kind) => needsOf(before, { kind }));
  const [run] = before.runs;
  const seen = [
    run?.causes?.map(({ kind }) => kind),
    run?.conditions?.map(({ condition }) => condition),
    needs.map((need) => need.fix),
  ];
  const need = present(
    needs.find((candidate) => candidate.fix === fix),
    `the diagnosis asks for it: ${seen.map((list) => [...new Set(list)]).join(" | ")}`,
  );
  return { original, before, need };
}

async function simulated({ files }: ChangeSet): Promise<VersionResults> {
  const { compiled } = await files.compile();
  const request = { compiled, objectives: [], purpose: "verdict", runs: { keep: compactRun } } as const;
  return resultsOfAssessment(
    present(await assess(request, "runs", { workers: 0 }), "nothing stops the runs"),
    false,
  );
}

/** The failed requests, or else the time for which the design's condition lasts. */
function harmIn({ runs, model }: VersionResults, { condition }: RootDesign): number {
  if (condition === undefined) return sumOf(runs, ({ causes = [] }) => failedIn(causes));
  const rows = runs.flatMap(({ conditions = [] }) => conditions).filter((row) => row.condition === condition);
  return sumOf(rows, ({ fromUs, untilUs }) => (untilUs ?? model.horizonUs) - fromUs);
}

/** The diagnosis of each design asks for its fix, and fewer requests fail with it. */
import { afterAll, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { failedIn } from "../../src/base/metrics/causes.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { diagnose } from "../../src/outages/diagnosis/diagnose.ts";
import { ChangeSet } from "../../src/remedies/fixes/change-set.ts";
import type { DiagnosedNeed } from "../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { needsFor } from "../../src/remedies/list/list.ts";
import { Workspace } from "../app/cli/harness.ts";
import { REQUEST_FIX_CASES } from "./request-designs.ts";
import { openedIn } from "./situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** A fix must save at least a tenth of the failed requests. */
const FAILED_FRACTION_MAX = 0.9;

const CASES = Object.entries(REQUEST_FIX_CASES).flatMap(([fix, cases]) =>
  Object.entries(cases).map(([title, { scenario }]) => [fix, title, scenario] as const),
);

it.each(CASES)("%s helps with %s", async (fix, _, scenario) => {
  const original = new ChangeSet(await openedIn(workspace, scenario));
  const { model, run, causes } = await simulated(original);
  const needs = causes.flatMap((cause) => needsFor(diagnose(run, cause), causes));
  const need = needs.find((candidate) => candidate.fix === fix);
  expect(need, `the causes are ${causes.map(({ kind }) => kind)}`).toBeDefined();
  const wanted = { ...need, model, run, failures: model.failures } as DiagnosedNeed;
  let failedCount = failedIn(causes);
  for (const alternative of FIXES[wanted.fix].alternatives) {
    const candidate = original.with(wanted, alternative);
    if (candidate === undefined) continue;
    // The search asks again after every change.
    if (FIXES[wanted.fix].units === undefined)
      expect(candidate.with(wanted, alternative)?.shown()).toBeUndefined();
    failedCount = failedIn((await simulated(candidate)).causes);
    if (failedCount < FAILED_FRACTION_MAX * failedIn(causes)) break;
  }
  expect(failedCount, `${causes.map(({ kind }) => kind)}`).toBeLessThan(
    FAILED_FRACTION_MAX * failedIn(causes),
  );
});

async function simulated({ files }: ChangeSet) {
  const { model, policies } = (await files.compile()).compiled;
  const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  return { model, run, causes: run.causes ?? [] };
}

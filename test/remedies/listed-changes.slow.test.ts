/** Every edit of a solution's patch, and every part of its price, belongs to a change that it lists. */
import { expect, it } from "vitest";
import {
  chosenChanges,
  listedChanges,
  wholePatchOf,
  withShares,
} from "../../src/app/experiments/listed-changes.ts";
import { present } from "../../src/base/assert.ts";
import { ChangeSet } from "../../src/remedies/fixes/change-set.ts";
import type { DiagnosedNeed } from "../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { monthlyRise } from "../../src/remedies/improvements/cost.ts";
import { describedChanges } from "../../src/remedies/improvements/described-changes.ts";
import { fixPatch } from "../../src/remedies/patch/fix-files.ts";
import { sourcePatchOf } from "../../src/repository/fixes/scenario-writer.ts";
import { partly, QUIET_RUN } from "../hand-made.ts";
import { FIX_CASES, FIX_NAMES } from "./fix-cases.ts";
import { Project } from "./patch/project.ts";

async function modelOf({ files }: ChangeSet) {
  return (await files.compile()).compiled.model;
}

function changedLines(patch: string): string[] {
  return patch.split("\n").filter((line) => /^[-+](?![-+]{2} )/.test(line));
}

it.each(FIX_NAMES)("the listed changes of %s have the whole patch and the whole price", async (fix) => {
  for (const [title, { scenario, ...asked }] of Object.entries(FIX_CASES[fix] ?? {}).slice(0, 1)) {
    const original = new ChangeSet(await new Project({ "scenario.yaml": scenario }).open());
    const model = await modelOf(original);
    const wanted = {
      fix,
      ...partly<object>(asked),
      run: { ...QUIET_RUN, ...asked.run },
      model,
      failures: model.failures,
    } as DiagnosedNeed;
    // Alternatives on top of each other give solutions whose changes share fields.
    const solution = FIXES[fix].alternatives.reduce((changes, alternative) => {
      const next = changes.with(wanted, alternative);
      return next?.files.compiled ? next : changes;
    }, original);
    const listed = listedChanges(solution);
    const changes = await withShares(describedChanges(listed.changes, solution.files), listed, model);
    const patched = changes.flatMap(({ isWorkByHand }, index) => (isWorkByHand ? [] : index));
    const patchWith = async (indices: readonly number[]) =>
      (await wholePatchOf(present(chosenChanges(listed, indices), title)))?.patch;

    const whole = fixPatch(listed.patched.files, await sourcePatchOf(listed.patched)).patch;
    expect(changes, title).not.toEqual([]);
    expect([await patchWith(patched), await patchWith([])], title).toEqual([whole, ""]);
    for (const index of patched) expect(changedLines(changes[index]?.patch ?? ""), title).not.toEqual([]);
    const prices = changes.map(({ price }) => present(price ?? Number.NaN, title));
    const total = monthlyRise(model, await modelOf(solution)) ?? Number.NaN;
    expect(
      prices.reduce((sum, price) => sum + price, 0),
      title,
    ).toBe(total);
  }
});

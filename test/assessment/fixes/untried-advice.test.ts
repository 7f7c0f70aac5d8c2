/** The search names every advice that it could not simulate. */
import { expect, it } from "vitest";
import { searchFixes } from "../../../src/assessment/fixes/search.ts";
import { ChangeSet } from "../../../src/remedies/fixes/change-set.ts";
import { EditedFiles } from "../../../src/remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../../src/remedies/fixes/fix.ts";
import {
  fix,
  listed,
  needOf,
  notSimulated,
  type Remedies,
  worded,
} from "../../../src/remedies/list/remedy.ts";
import { openedOf, specOf } from "../challenge/support.ts";

const { opened } = await openedOf(specOf([]), false);

/** The flaw never goes away, and no workload has the name of its subject. */
async function obstaclesFor(remedies: Remedies): Promise<string[]> {
  const needs = listed(remedies).flatMap((remedy) =>
    needOf(remedy, "deployment/shop/none"),
  ) as DiagnosedNeed[];
  const evaluate = async () => ({ flaws: [{ key: "outage", size: 1, needs: () => needs }] });
  const { untried } = await searchFixes(new ChangeSet(new EditedFiles(opened)), evaluate, "pass");
  return [...new Set(untried.map(({ obstacle }) => obstacle))];
}

it("gives the reason of each advice without a fix", async () => {
  const remedies = [
    notSimulated("repaint it", "it has no colour"),
    notSimulated("move it", "it has no place"),
  ];
  expect(await obstaclesFor(remedies)).toEqual([
    '"Repaint it", because it has no colour.',
    '"Move it", because it has no place.',
  ]);
});

it("names an advice whose fixes find nothing to change, but no fix that was never advised", async () => {
  expect(await obstaclesFor([fix("fullStandby", "grow it"), fix("surgeUpgrade")])).toEqual([
    expect.stringContaining('"Grow it"'),
  ]);
});

it("has no obstacle for an advice if one of its fixes applies", async () => {
  expect(await obstaclesFor(worded("cache it", [fix("fullStandby"), fix("nodeLocalDns")]))).toEqual([]);
});

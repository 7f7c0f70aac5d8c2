/** Lets an upgrade add each new node before it drains an old one. The upgrade itself stays, with its times. */
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";

export const FIXES = defineFixes({
  surgeUpgrade: { rank: RANK.setting, alternatives: [[surgeUpgrade]] },
});

function surgeUpgrade({ files }: Situation): ReturnType<Proposal> {
  const { actors = [] } = files.edited().parsed.scenario.spec;
  for (const [index, { name, do: steps }] of actors.entries()) {
    const edits = steps.flatMap(({ upgrade }, position) =>
      upgrade !== undefined && upgrade.maxSurge === undefined
        ? files.set(["actors", index, "do", position, "upgrade"], { maxSurge: 1, concurrency: undefined })
        : [],
    );
    if (edits.length === 0) continue;
    return {
      of: `runbook ${name}`,
      summary: "upgrade with maxSurge: 1",
      edits,
      caveats: ["The upgrade needs one more machine, and replaces one node at a time."],
      manualSteps: [scenarioOnlyStep("Let each upgrade add a new node before it drains an old one")],
    };
  }
  return undefined;
}

/** Asks a fix about a small design, without a simulation. Every change passes the guard of `ChangeSet`, as in the search. */
import { join } from "node:path";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { ChangeSet, changeText } from "../../src/remedies/fixes/change-set.ts";
import { EditedFiles } from "../../src/remedies/fixes/files.ts";
import type { Alternative, Change, DiagnosedNeed, Proposal } from "../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import type { Need } from "../../src/remedies/list/remedy.ts";
import type { Workspace } from "../app/cli/harness.ts";
import { type Company, scenarioOfCompany } from "../capacity/designs/support.ts";
import { type Partly, partly, QUIET_RUN } from "../hand-made.ts";

export type Asked = Pick<Need, "fix" | "subject"> &
  Partly<Pick<DiagnosedNeed, "cause" | "root" | "risk" | "run">>;

/** Returns each alternative that applies. `again` is what it makes of its own result, with the old model and with the new one. */
export async function alternativesFor(workspace: Workspace, company: Company, asked: Asked) {
  const { candidates, obstacles, wanted } = await candidatesIn(workspace, scenarioOfCompany(company), asked);
  const found = [];
  for (const { candidate, alternative } of candidates) {
    const newer = await wantedIn(candidate, asked);
    found.push({
      text: candidate.shown().map(changeText).join("; "),
      changes: candidate.shown(),
      files: candidate.files,
      model: newer.model,
      again: [wanted, newer].flatMap((one) => candidate.with(one, alternative)?.shown() ?? []),
    });
  }
  return { found, obstacles, texts: [...new Set(found.map(({ text }) => text))] };
}

/** `index` is that of the alternative, and `proposed` has the change of each of its proposals that has made one. */
export async function candidatesIn(workspace: Workspace, scenario: string, asked: Asked) {
  const original = new ChangeSet(await openedIn(workspace, scenario));
  const wanted = await wantedIn(original, asked);
  const obstacles: string[] = [];
  const candidates = FIXES[asked.fix].alternatives.flatMap((alternative, index) => {
    const proposed = new Map<number, Change>();
    const candidate = original.with(wanted, recording(alternative, proposed), (text) => obstacles.push(text));
    return candidate ? { candidate, alternative, index, proposed } : [];
  });
  return { candidates, obstacles, wanted };
}

export async function openedIn(workspace: Workspace, scenario: string): Promise<EditedFiles> {
  const file = join(workspace.folder, workspace.write("shop.yaml", scenario));
  // A fix is asked about the failures of one run, so none is added for the objectives.
  return new EditedFiles(await openScenario(file, { challenge: false }, "first"));
}

async function wantedIn({ files }: ChangeSet, asked: Asked): Promise<DiagnosedNeed> {
  const { model } = (await files.compile()).compiled;
  const run = { ...QUIET_RUN, ...asked.run };
  return { ...partly<object>(asked), run, model, failures: model.failures } as DiagnosedNeed;
}

function recording([first, ...others]: Alternative, proposed: Map<number, Change>): Alternative {
  const recorded =
    (proposal: Proposal, position: number): Proposal =>
    (situation) => {
      const change = proposal(situation);
      if (change !== undefined && "edits" in change && change.edits.length > 0)
        proposed.set(position, change);
      return change;
    };
  return [recorded(first, 0), ...others.map((one, index) => recorded(one, index + 1))];
}

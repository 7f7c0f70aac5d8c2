/** Removes the runbook steps that let a synchronous store write without its replicas. */
import { present } from "../../base/assert.ts";
import { nameText } from "../../base/words.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { storeIn } from "./runbook-edits.ts";
import { changeTo } from "./store.ts";

export const FIXES = defineFixes({
  strictReplication: { rank: RANK.setting, alternatives: [[strictReplication]] },
});

function strictReplication({ files, subject }: Situation): ReturnType<Proposal> {
  const { actors = [] } = files.edited().parsed.scenario.spec;
  const edits = actors.flatMap((actor, index) => {
    const written = itemsAt(files.field(["actors", index, "do"]), []);
    const kept = written.filter((_, position) => {
      const step = present(actor.do[position], "validation keeps the steps");
      return storeIn(step) !== subject || !(step.relaxReplication ?? step.restoreReplication);
    });
    // A runbook needs a step, and its trigger is part of the question.
    return kept.length < written.length
      ? files.set(["actors", index], { do: kept.length > 0 ? kept : [{ wait: "1s" }] })
      : [];
  });
  const cost = `The writes to ${nameText(subject)} then stop until a replica is back.`;
  return changeTo(subject, "no relaxReplication in the runbooks", edits, cost);
}

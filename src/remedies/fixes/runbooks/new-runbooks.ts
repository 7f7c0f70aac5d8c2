/** Short runbooks for states that only people can end. */
import { parseSubject } from "../../../base/metrics/subject.ts";
import { listText, nameText } from "../../../base/words.ts";
import { TIMES } from "../../../scenario/init/study/actors.ts";
import type { ActorInput } from "../../../scenario/schema/actors.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import type { EditedFiles } from "../files.ts";
import { type Change, defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { kindOf } from "../runbook-edits.ts";

/** How long a state lasts before an alert fires. It outlasts the restart of a node or of an etcd member. */
export const ALERT_TIME = "5m";

export const FIXES = defineFixes({
  rollback: { rank: RANK.setting, alternatives: [[rollback]] },
  deleteLostNodes: { rank: RANK.setting, alternatives: [[deleteLostNodes]] },
  recoverEtcdSpace: { rank: RANK.setting, alternatives: [[recoverEtcdSpace]] },
});

function rollback({ files, subject }: Situation): ReturnType<Proposal> {
  const runbook = {
    name: `roll-back-${parseSubject(subject).name}`,
    when: { rolloutFailed: subject },
    do: [{ rolloutUndo: subject }],
  };
  return newRunbook(files, runbook, `The users of ${nameText(subject)} then get the former release again.`);
}

function deleteLostNodes({ files }: Situation): ReturnType<Proposal> {
  const runbook: ActorInput = {
    name: "delete-lost-nodes",
    when: { nodeNotReadyFor: ALERT_TIME },
    do: [{ deleteNode: "observed" }],
  };
  const change = newRunbook(files, runbook, "The pods of a node that is only cut off then run twice.");
  return (
    change && {
      ...change,
      questions: [{ text: "Can people make sure that a node is off before they delete it?" }],
    }
  );
}

/** Deleting data is left out, because only its owner can choose it. */
function recoverEtcdSpace({ files, cause, model }: Situation): ReturnType<Proposal> {
  const runbook: ActorInput = {
    name: "free-etcd-space",
    ...(model.clusters && { cluster: cause?.cluster ?? model.topology.clusters?.[0] }),
    when: { etcdNoSpaceFor: ALERT_TIME },
    do: [{ compact: true }, { defragment: {} }, { disarm: true }],
  };
  return newRunbook(files, runbook, "A member answers no request while it is defragmented.");
}

/** Returns undefined if the files have the runbook already. */
export function newRunbook(
  files: EditedFiles,
  runbook: ActorInput,
  cost: string,
  after: string = TIMES.decide,
): Change | undefined {
  const actors = itemsAt(files.field([]), ["actors"]);
  if (actors.some(({ name }) => name === runbook.name)) return undefined;
  return {
    of: `new runbook ${runbook.name}`,
    summary: `add ${listText(runbook.do.map(kindOf))}`,
    edits: files.set(["actors", actors.length], { ...runbook, after }),
    caveats: [cost],
    manualSteps: [
      scenarioOnlyStep(`Give the people on call the runbook ${runbook.name}, with an alert for its trigger`),
    ],
    assumes: `the decision takes ${after}`,
  };
}

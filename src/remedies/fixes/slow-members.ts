/**
 * Remedies for commits that wait for a slow member. None changes `primaryIn` or moves a replica, because that would only
 * avoid the centre which the scenario happens to slow down.
 */
import { parseSubject } from "../../base/metrics/subject.ts";
import { listText, nameText } from "../../base/words.ts";
import { FENCE_TIME } from "../../scenario/applications/runbook-steps.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep } from "./manual-steps.ts";

/** The time until the alert, and again until the first step. Together they outlast the usual automatic failover. */
export const REACTION = "1m";

export const FIXES = defineFixes({
  leaveSlowCentre: { rank: RANK.setting, alternatives: [[leaveSlowCentre]] },
  weakerReplication: { rank: RANK.setting, alternatives: [[weakerReplication]] },
});

function leaveSlowCentre({ files, run: { causes } }: Situation): ReturnType<Proposal> {
  const found = causes.flatMap(({ of, object, facts: { commit } = {} }) =>
    commit && "centre" in commit && commit.delayedBy !== "standby"
      ? { service: parseSubject(of), object, commit }
      : [],
  );
  const [first] = found;
  if (first === undefined) return undefined;
  const {
    service,
    commit: { centre },
  } = first;
  if (found.some(({ commit }) => commit.centre !== centre))
    return {
      obstacle: "A runbook for slow commits needs a trigger that tells which of several centres is slow.",
    };
  const commits = new Map(found.map(({ object, commit }) => [object, commit]));
  const steps = [...commits].flatMap(([of, commit]) => {
    const fence = { fence: { of, in: centre }, duration: FENCE_TIME };
    if (commit.delayedBy !== "primary") return [fence];
    return [{ switchover: { of, to: commit.successor } }, ...(commit.namesStandby ? [fence] : [])];
  });
  const [name, actors] = [`leave-${centre}`, itemsAt(files.field([]), ["actors"])];
  if (actors.some((one) => one.name === name)) return undefined;
  const fences = steps.some((step) => "fence" in step);
  return {
    summary: `a runbook that takes ${listText([...commits.keys()].map(nameText))} and the traffic out of ${centre}`,
    edits: files.set(["actors", actors.length], {
      name,
      when: { serviceDown: { service: `${service.namespace}/${service.name}`, for: REACTION } },
      after: REACTION,
      do: [...steps, { shiftTrafficFrom: centre }],
    }),
    caveats: [`The store has fewer usable replicas until ${centre} is repaired.`],
    manualSteps: [
      scenarioOnlyStep(
        `Give the people on call the runbook ${name}, with an alert for ${service.namespace}/${service.name}. Begin it with a check that ${centre} is the slow centre`,
      ),
    ],
    assumes: `the alert and the decision take ${REACTION} each${fences ? `, and the fence takes ${FENCE_TIME}` : ""}`,
  };
}

function weakerReplication({ subject }: Situation): ReturnType<Proposal> {
  return {
    obstacle: `Letting ${nameText(subject)} write without waiting for replicas would give up an RPO of 0.`,
  };
}

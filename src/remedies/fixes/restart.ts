/** Restarts a Deployment after the repair of a site or a centre, so that its pods are spread again. */
import { parseSubject } from "../../base/metrics/subject.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { listText, nameText } from "../../base/words.ts";
import type { RepairedSite } from "../../outages/placement-kinds.ts";
import { allSteps, restartSteps, safeToRestart } from "../../scenario/applications/runbook-steps.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.ts";
import { itemsAt } from "../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { scenarioOnlyStep } from "./manual-steps.ts";
import { lossIn } from "./runbook-edits.ts";

/** A shorter outage evicts no pod, because a node is not even NotReady yet. */
const OUTAGE_MIN = "1m";

export const FIXES = defineFixes({
  restart: {
    rank: RANK.setting,
    alternatives: [[restart]],
    limit: "Seatrial restarts only Deployments with rolling updates and without data",
  },
  restartAfterOutage: { rank: RANK.setting, alternatives: [[restartAfterOutage]] },
});

/**
 * The restart joins a way back that runs after every stated loss of the site. Without one, it gets a runbook of its own. No
 * restart moves a pod to a node that is still cordoned or out of service, so the steps that undo this come first.
 */
function restart({ files, model, subject, risk }: Situation): ReturnType<Proposal> {
  const repair = risk?.repair;
  if (repair === undefined || !safeToRestart(model).includes(subject)) return undefined;
  const { place, forgottenSteps = [] } = repair;
  const isRestarted = repair.restarted?.includes(subject) === true;
  if (isRestarted && forgottenSteps.length === 0) return undefined;
  const { actors = [] } = files.edited().parsed.scenario.spec;
  const added = newRunbook(repair, subject);
  const actor = actors.find(({ name }) => name === (repair.runbook ?? added.name));
  const restarts = (step: StepInput): boolean =>
    [step.rolloutRestart ?? []].flat().map(fullReference).includes(subject);
  const ineffective = actors.find((other) => other !== actor && other.do.some(restarts));
  const reopening = forgottenSteps.length > 0 ? `${listText(forgottenSteps)} and a ` : "";
  const change = {
    of: nameText(subject),
    summary:
      ineffective && !isRestarted
        ? `add ${reopening || "a "}restart that follows every repair of ${place}, which that of runbook ${ineffective.name} does not`
        : `${reopening && `add ${reopening}`}restart after the repair of ${place}, once its nodes are Ready (rolloutRestart)`,
    caveats: [],
  };
  if (actor === undefined)
    return { ...change, edits: files.set(["actors", [files.field(["actors"]) ?? []].flat().length], added) };
  const index = actors.indexOf(actor);
  // The steps are kept as they are written, with their aliases.
  const written = [files.field(["actors", index, "do"]) ?? actor.do].flat();
  const missing = reopeningSteps(repair).filter(
    (step) => !actor.do.some((other) => isDeepEqual(other, step)),
  );
  const position = actor.do.findLastIndex(restarts);
  if (isRestarted && position >= 0) {
    if (missing.length === 0) return undefined;
    const summary = `add ${listText(forgottenSteps)} for the nodes of ${place} before the restart in runbook ${actor.name}`;
    const edits = files.set(["actors", index], { do: written.toSpliced(position, 0, ...missing) });
    return { ...change, summary, edits };
  }
  const [wait, last] = actor.do.slice(-2);
  const restarted =
    missing.length === 0 && wait?.waitUntil?.nodesReady && last?.cluster === repair.cluster
      ? [last?.rolloutRestart ?? []].flat()
      : [];
  if (restarted.map(fullReference).includes(subject)) return undefined;
  const steps =
    restarted.length > 0
      ? [...written.slice(0, -1), { ...last, rolloutRestart: [...restarted, subject] }]
      : [...written, ...missing, ...stepsFor(repair, subject)];
  return { ...change, edits: files.set(["actors", index], { do: steps }) };
}

/** The run itself has an earlier outage, which has moved the pods to the place that a later failure takes. */
function restartAfterOutage({ files, model, subject, failures, cause }: Situation): ReturnType<Proposal> {
  const [loss] = failures
    .filter(({ name, repairUs }) => repairUs !== undefined && name !== cause?.failure)
    .flatMap((failure) => lossIn(failure, model.topology) ?? []);
  if (loss === undefined || model.clusters !== undefined || !safeToRestart(model).includes(subject))
    return undefined;
  const name = `restart-${parseSubject(subject).name}-after-${loss.name}`;
  const actors = itemsAt(files.field([]), ["actors"]);
  if (actors.some((actor) => actor.name === name)) return undefined;
  const nodesReady = loss.centres.includes(loss.name) ? { centre: loss.name } : { site: loss.name };
  const runbook: ActorInput = {
    name,
    when: { unreachable: { location: loss.name, for: OUTAGE_MIN } },
    after: "0s",
    do: allSteps(
      { steps: [], wayBack: [{ waitUntil: { nodesReady } }, { rolloutRestart: subject }] },
      loss.name,
    ),
  };
  return {
    of: nameText(subject),
    summary: `restart after the repair of ${loss.name}, once its nodes are Ready (rolloutRestart)`,
    edits: files.set(["actors", actors.length], runbook),
    caveats: ["The restart replaces every pod."],
    manualSteps: [
      scenarioOnlyStep(
        `Add the restart of ${nameText(subject)} to the way back from the loss of ${loss.name}`,
      ),
    ],
    assumes: "the restart begins as soon as the nodes are Ready",
  };
}

function newRunbook(repair: RepairedSite, subject: string): ActorInput {
  const { site } = repair;
  return {
    name: `restart-after-${site}`,
    when: { unreachable: { location: site, for: OUTAGE_MIN } },
    after: "0s",
    do: allSteps({ steps: [], wayBack: [...reopeningSteps(repair), ...stepsFor(repair, subject)] }, site),
  };
}

function stepsFor({ site, cluster }: RepairedSite, subject: string): StepInput[] {
  return restartSteps(site, [subject]).map((step) => (cluster === undefined ? step : { ...step, cluster }));
}

function reopeningSteps({ site, cluster, forgottenSteps = [] }: RepairedSite): StepInput[] {
  return forgottenSteps.map((kind) => ({ [kind]: { site }, ...(cluster !== undefined && { cluster }) }));
}

/** Restarts a Deployment after the repair of a site, so that its pods are spread again. */
import { nameText } from "../../base/words.js";
import type { RepairedSite } from "../../outages/placement-kinds.js";
import { allSteps, restartSteps, safeToRestart } from "../../scenario/applications/runbook-steps.js";
import { fullReference } from "../../scenario/scalars.js";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.js";
import { fixOf } from "./fix.js";

/** A shorter outage evicts no pod, because a node is not even NotReady yet. */
const OUTAGE_MIN = "1m";

/** The restart joins the way back that the scenario has. Without one, it gets a runbook of its own. */
export const RESTART_AFTER_REPAIR = fixOf(({ files, model, subject, risk }) => {
  const repair = risk?.repair;
  if (repair === undefined || !safeToRestart(model).includes(subject)) return undefined;
  const { actors = [] } = files.edited().parsed.scenario.spec;
  const added = newRunbook(repair, subject);
  const actor = actors.find(({ name }) => name === (repair.runbook ?? added.name));
  const change = {
    of: nameText(subject),
    summary: `restart after the repair of ${repair.place}, once its nodes are Ready (rolloutRestart)`,
    caveats: [],
  };
  if (actor === undefined)
    return { ...change, edits: files.set(["actors", [files.field(["actors"]) ?? []].flat().length], added) };
  const index = actors.indexOf(actor);
  // The steps are kept as they are written, with their aliases.
  const written = [files.field(["actors", index, "do"]) ?? actor.do].flat();
  const [wait, last] = actor.do.slice(-2);
  const restarted =
    wait?.waitUntil?.nodesReady && last?.cluster === repair.cluster
      ? [last?.rolloutRestart ?? []].flat()
      : [];
  if (restarted.map(fullReference).includes(subject)) return undefined;
  const steps =
    restarted.length > 0
      ? [...written.slice(0, -1), { ...last, rolloutRestart: [...restarted, subject] }]
      : [...written, ...stepsFor(repair, subject)];
  return { ...change, edits: files.set(["actors", index], { do: steps }) };
});

function newRunbook(repair: RepairedSite, subject: string): ActorInput {
  const { site } = repair;
  return {
    name: `restart-after-${site}`,
    when: { unreachable: { location: site, for: OUTAGE_MIN } },
    after: "0s",
    do: allSteps({ steps: [], wayBack: stepsFor(repair, subject) }, site),
  };
}

function stepsFor({ site, cluster }: RepairedSite, subject: string): StepInput[] {
  return restartSteps(site, [subject]).map((step) => (cluster === undefined ? step : { ...step, cluster }));
}

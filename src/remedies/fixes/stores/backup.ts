/** Gives a store that has lost every copy a backup, and a runbook step that restores it. People must set up both. */
import { parseSubject } from "../../../base/metrics/subject.js";
import { nameText } from "../../../base/words.js";
import { storeOf, storeRulesOf } from "../../../cluster/applications/rules/places.js";
import { canPerform } from "../../../cluster/applications/rules/recovery-steps.js";
import { withNewPods } from "../../../scenario/applications/runbook-steps.js";
import { BACKUP } from "../../../scenario/init/study/stores.js";
import { hasClaimTemplate } from "../../manifests/replication.js";
import { itemsAt } from "../../workloads/remedy.js";
import { itemOf } from "../data.js";
import { type Fix, failuresBehind, type Proposal, type Situation } from "../fix.js";
import { lossIn, withSteps } from "../runbook-edits.js";
import { ALERT_TIME, newRunbook } from "../runbooks/new-runbooks.js";
import { sparedCentres } from "../store.js";

/** The rate decides only how many writes a loss counts, and not the RPO. */
export const ASSUMED_WRITES = "1/s";
const RESTORE_COST = "A restore loses the writes since the backup.";

/** The second alternative is for a store that has its backup already. */
export const BACKUP_AND_RESTORE: Fix = { alternatives: [[backup, restoreStep], [restoreStep]] };

function backup(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject, failures } = situation;
  const name = nameText(subject);
  const item = itemOf(files, subject);
  if (item !== undefined && files.field([...item, "backup"]) !== undefined) return undefined;
  const store = storeOf(subject, storeRulesOf(model));
  if (store !== undefined && !canPerform(store, "restoreData"))
    return { obstacle: `Seatrial knows no documented procedure that restores ${name} from a backup.` };
  const lost = failures.flatMap((failure) => lossIn(failure, model.topology)?.centres ?? []);
  const lostSites = model.topology.centres.flatMap(({ name: centre, site }) =>
    lost.includes(centre) ? site : [],
  );
  const spared = sparedCentres(situation);
  const place = spared.find(({ site }) => !lostSites.includes(site)) ?? spared.at(-1);
  if (place === undefined)
    return { obstacle: `The scenario has no place for a backup of ${name} that survives the failure.` };
  const settings = { backup: { ...BACKUP, in: place.name } };
  const { length } = itemsAt(files.field([]), ["data"]);
  return {
    of: name,
    summary: `a backup every ${BACKUP.every} in ${place.name}`,
    topic: "backup",
    edits: item
      ? files.set(item, settings)
      : files.set(["data", length], { of: subject, writes: ASSUMED_WRITES, ...settings }),
    caveats: ["Backups take storage and I/O."],
    manualSteps: [`Back up ${name} every ${BACKUP.every} to ${place.name}, and rehearse its restore.`],
    assumes: `a restore of ${name} takes ${BACKUP.restore}${item ? "" : ` and it gets writes at ${ASSUMED_WRITES}`}`,
    isWorkByHand: true,
  };
}

function restoreStep(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject: of, run } = situation;
  const place = files.field([...(itemOf(files, of) ?? []), "backup", "in"]);
  if (typeof place !== "string") return undefined;
  // The step needs the backup, so no patch has it without that.
  const isWorkByHand = files.original.field([...(itemOf(files.original, of) ?? []), "backup"]) === undefined;
  const [loss] = failuresBehind(situation).flatMap((failure) => lossIn(failure, model.topology) ?? []);
  const [successor] = loss?.successors ?? [];
  if (loss === undefined || successor === undefined) {
    // A loss of data has no cause of its own, so the trigger is the outage that comes with it.
    const cause = situation.cause ?? run.causes?.find(({ object }) => object === of);
    if (cause === undefined) return undefined;
    const { namespace, name } = parseSubject(cause.of);
    const { sites, centres, nodes } = model.topology;
    const site = sites.find(({ id }) => nodes.some(({ centre }) => centres[centre]?.site === id));
    if (site === undefined) return undefined;
    const when = { serviceDown: { service: `${namespace}/${name}`, for: ALERT_TIME } };
    const runbook = {
      name: `restore-${parseSubject(of).name}`,
      when,
      do: [{ restoreData: { of, in: site.name } }],
    };
    const change = newRunbook(files, runbook, RESTORE_COST);
    const text = `Can people tell from an outage of ${nameText(cause.of)} that ${nameText(of)} has lost its data?`;
    return change && { ...change, questions: [{ text }], ...(isWorkByHand && { isWorkByHand }) };
  }
  const target = files.manifests().target(of);
  const part = {
    steps: [{ fence: { of, in: loss.name } }, { restoreData: { of, in: successor } }],
    wayBack: [],
  };
  const pods = { of, hasClaims: target !== undefined && hasClaimTemplate(target) };
  const change = withSteps(situation, loss, withNewPods(part, [pods], loss));
  return change && { ...change, caveats: [RESTORE_COST], ...(isWorkByHand && { isWorkByHand }) };
}

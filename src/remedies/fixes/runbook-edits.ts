/** Finds the runbook for a lost location, and inserts steps into it. The steps that it has keep their order and their times. */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { listText, nameText } from "../../base/words.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { lostCentresOf } from "../../cluster/model/requirements.ts";
import { allSteps, FENCE_TIME, type RunbookPart } from "../../scenario/applications/runbook-steps.ts";
import { actorOf, TIMES } from "../../scenario/init/study/actors.ts";
import { fullReference } from "../../scenario/scalars.ts";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.ts";
import type { Topology } from "../../topology/topology.ts";
import type { Change, Situation } from "./fix.ts";

export interface Loss {
  /** A centre, a site or a cluster. */
  readonly name: string;
  readonly centres: readonly string[];
  /** The other centres of its site, and then the other sites. */
  readonly successors: readonly string[];
}

/** What each step needs comes before it: etcd, the nodes and pods, the storage, the stores, and last the users. */
const PHASES = ["fence", "etcd", "pods", "storage", "takeover", "restore", "relax", "traffic"] as const;

/** Returns undefined unless the failure takes or cuts off a whole centre, site or cluster. */
export function lossIn(failure: FailureModel, topology: Topology): Loss | undefined {
  const { kind, targets } = failure;
  if (!hasTrait(kind, "stopsProcesses") && !hasTrait(kind, "partitionsNetwork")) return undefined;
  const centres = lostCentresOf(failure, topology);
  const sites = topology.sites.map(({ name }) => name);
  const names = [...(targets[0]?.kind === "centre" ? centres : []), ...sites, ...(topology.clusters ?? [])];
  const name = names.find((one) => centresAt(one, topology).join() === centres.join());
  if (name === undefined) return undefined;
  const own = sites.filter((site) => centresAt(site, topology).some((one) => centres.includes(one)));
  const near = own.flatMap((site) => centresAt(site, topology)).filter((one) => !centres.includes(one));
  return { name, centres, successors: [...near, ...sites.filter((site) => !own.includes(site))] };
}

export function centresAt(location: string | undefined, { centres, sites, clusters }: Topology): string[] {
  return centres.flatMap(({ name, site, cluster = -1 }) =>
    location !== undefined && [name, sites[site]?.name, clusters?.[cluster]].includes(location) ? name : [],
  );
}

/** A runbook with another trigger counts if it has run, and recovers something. Of several teams, that of the subject does. */
export function runbookFor(
  { files, model, run, subject }: Situation,
  loss: Loss,
): { readonly actor: ActorInput; readonly index: number } | undefined {
  const { actors = [] } = files.edited().parsed.scenario.spec;
  const own = actors.filter(({ name, when, do: steps }) =>
    when?.unreachable
      ? centresAt(when.unreachable.location, model.topology).join() === loss.centres.join()
      : run.runbooks?.some(({ actor }) => actor === name) && steps.some((one) => phaseOf(one) !== "pods"),
  );
  const actor = own.find((one) => one.do.some((step) => storeIn(step) === subject)) ?? own[0];
  return actor && { actor, index: actors.indexOf(actor) };
}

/** Adds the steps that the runbook for the loss lacks. Without one, it adds the runbook that `init` would write. */
export function withSteps(situation: Situation, loss: Loss, part: RunbookPart): Change | undefined {
  const { files } = situation;
  const { actor, index = [files.field(["actors"]) ?? []].flat().length } = runbookFor(situation, loss) ?? {};
  const isNew = (step: StepInput): boolean => !actor?.do.some((one) => isSameStep(one, step));
  const steps = part.steps.filter(isNew).map(timed);
  // A way back would delay whoever waits for a runbook that has none.
  const returns = actor === undefined || steps.length === 0 || actor.do.some(startsWayBack);
  const wayBack = returns ? part.wayBack.filter(isNew) : [];
  const [successor] = loss.successors;
  if (successor === undefined || (part.steps.length > 0 ? steps : wayBack).length === 0) return undefined;
  const runbook =
    actor ??
    actorOf({ loss: { location: loss.name, centres: loss.centres }, survivor: successor, steps, wayBack });
  const times = steps.flatMap((one) => (one.duration ? `${kindOf(one)} takes ${one.duration}` : []));
  const assumes = listText([...(actor ? [] : [`the decision takes ${TIMES.decide}`]), ...times], Infinity);
  const isOld = files.opened.parsed.scenario.spec.actors?.some(({ name }) => name === runbook.name);
  const added = steps.length > 0 ? steps : wayBack;
  const store = added.map(storeIn).find((one) => one !== undefined);
  const change = {
    of: `${isOld ? "" : "new "}runbook ${runbook.name}`,
    summary: `add ${listText(added.map(kindOf))}${store ? ` for ${nameText(store)}` : ""}`,
    caveats: [],
    ...(assumes !== "" && { assumes }),
  };
  if (actor === undefined) return { ...change, edits: files.set(["actors", index], runbook) };
  // The steps are kept as they are written, with their aliases.
  const written = files.field(["actors", index, "do"]) as unknown[];
  const all = steps.reduce((list, step) => list.toSpliced(placeOf(step, list), 0, step), actor.do);
  const end = all.some(startsWayBack) ? wayBack : allSteps({ steps: [], wayBack }, loss.name);
  const list = [...all.map((step) => written[actor.do.indexOf(step)] ?? step), ...end];
  return { ...change, edits: files.set(["actors", index], { do: list }) };
}

/** Returns `etcd` or the store on which the step acts. */
export function storeIn(step: StepInput): string | undefined {
  if ((step.forceNewCluster ?? step.restore ?? step.addMember) !== undefined) return "etcd";
  const { of } =
    step.fence ??
    step.promoteReplica ??
    step.forceQuorum ??
    step.restoreData ??
    step.relaxReplication ??
    step.rebuildReplica ??
    step.switchover ??
    step.restoreReplication ??
    {};
  return of === undefined || of === "etcd" ? of : fullReference(of);
}

export function phaseOf(step: StepInput): (typeof PHASES)[number] {
  const store = storeIn(step);
  if (step.fence) return "fence";
  if (store === "etcd" || step.waitUntil?.etcdHasLeader) return "etcd";
  if (store === undefined) return step.shiftTrafficFrom ? "traffic" : "pods";
  if (parseSubject(store).kind === "storageclass") return "storage";
  return step.restoreData ? "restore" : step.relaxReplication ? "relax" : "takeover";
}

/** A step may need those of a lower rank. */
export function rankOf(step: StepInput): number {
  return PHASES.indexOf(phaseOf(step));
}

/** A fence joins those at the start. Any other step follows the last one that it may need, and precedes the way back. */
function placeOf(step: StepInput, all: readonly StepInput[]): number {
  const end = all.findIndex(startsWayBack);
  const steps = end < 0 ? all : all.slice(0, end);
  const isWait = ({ wait, waitUntil }: StepInput): boolean => (wait ?? waitUntil?.finished) !== undefined;
  const first = steps.findIndex((one) => !one.fence && !isWait(one));
  const isNeeded = (one: StepInput): boolean =>
    one.fence ? storeIn(one) === storeIn(step) : !isWait(one) && rankOf(one) <= rankOf(step);
  return first < 0 ? steps.length : Math.max(first, step.fence ? 0 : steps.findLastIndex(isNeeded) + 1);
}

/** A step for which `init` has no placeholder is one command, like a fence. A restore takes the time of its backup. */
function timed(step: StepInput): StepInput {
  return step.restoreData ? step : { ...step, duration: step.duration ?? FENCE_TIME };
}

function isSameStep(a: StepInput, b: StepInput): boolean {
  const kinds = [a, b].map((one) => (one.restore ? "forceNewCluster" : kindOf(one)));
  const isSameCluster = a.scaleUp === b.scaleUp && (a.cluster ?? b.cluster) === (b.cluster ?? a.cluster);
  return kinds[0] === kinds[1] && storeIn(a) === storeIn(b) && isSameCluster;
}

export function startsWayBack({ waitUntil }: StepInput): boolean {
  return waitUntil?.reachable !== undefined;
}

export function kindOf({ duration: _, cluster: __, ...action }: StepInput): string {
  return Object.keys(action).join();
}

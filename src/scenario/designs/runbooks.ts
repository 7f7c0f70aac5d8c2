/**
 * Writes the runbooks of a design: one for each centre or site from whose loss it does not recover by itself. One team
 * performs the steps in turn, while new nodes are on their way.
 */

import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import { keepsQuorum } from "../../cluster/applications/rules/quorum.ts";
import type { StoreLoss } from "../../cluster/applications/rules/recovery-steps.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import {
  allSteps,
  etcdPart,
  firstMemberIn,
  joinedParts,
  NO_STEPS,
  type RunbookPart,
  restartSteps,
  safeToRestart,
  withNewPods,
} from "../applications/runbook-steps.ts";
import { needsCluster } from "../compile/actor-clusters.ts";
import { hasRenewableClaims } from "../compile/actors.ts";
import type { ActorInput, StepInput } from "../schema/actors.ts";
import {
  type Arrangement,
  type DesignGoal,
  hasOneCluster,
  type LostPlace,
  primaryCluster,
} from "./arrangement.ts";
import { scaleSteps, standbyName } from "./clusters.ts";
import type { DesignInput } from "./input.ts";
import { placedSteps } from "./placed-steps.ts";
import { recoveryPart } from "./recovery-part.ts";
import { acrossClustersOf, replicationOf } from "./replication.ts";
import { isSingle, lossInCluster, lossOfCluster, lostReplicas } from "./store-losses.ts";
import type { DesignStore, StoreChoice } from "./stores.ts";
import { withOtherTimes } from "./times.ts";

export interface DesignRunbook extends RunbookPart {
  readonly loss: LostPlace;
  /** The site or centre that takes over. */
  readonly survivor: string;
  /** The replicated stores that can stop, and for which the design has no documented recovery. */
  readonly stuck: readonly DesignStore[];
}

/** A part of a runbook. It names its store if that lacks the steps which it needs. */
interface StorePart extends RunbookPart {
  readonly stuck?: DesignStore;
}

/** Returns the runbooks that have something to do. */
export function runbooksOf(design: Arrangement, input: DesignInput, goal: DesignGoal): DesignRunbook[] {
  return recoveriesOf(design, input, goal).filter(
    ({ steps, loss }) => steps.length > 0 || (design.addsNodes && loss.location === input.homeSite),
  );
}

/** Returns a runbook for each loss that leaves a centre, even if it has no steps. */
export function recoveriesOf(design: Arrangement, input: DesignInput, goal: DesignGoal): DesignRunbook[] {
  if (input.times.decide === undefined) return [];
  const losses: LostPlace[] = goal.places.filter(({ needsRecovery }) => needsRecovery);
  const primary = primaryCluster(design, input);
  // The trigger for the place of the primary cluster also fires if only that cluster is lost.
  if (
    goal.recovered.includes("anyCluster") &&
    !hasOneCluster(design) &&
    !losses.some(({ centres }) => centres.join() === primary.join())
  )
    losses.push({
      location: primary.length === input.home.length ? input.homeSite : (primary[0] ?? ""),
      centres: primary,
    });
  return losses.flatMap((loss) => {
    const isLeft = (centre: string): boolean => !loss.centres.includes(centre);
    const survivor = loss.successor ?? [...input.home, ...input.remote].find(isLeft);
    if (survivor === undefined || (hasOneCluster(design) && !primary.some(isLeft))) return [];
    // The stores in pods may need their volumes, so they follow the storage.
    const placed = placedSteps(loss, input);
    const parts: StorePart[] = primary.some(isLeft)
      ? survivalParts(design, loss, placed, input, goal)
      : [
          { steps: scaleSteps(design, input, goal), wayBack: [] },
          ...placed,
          ...takeoverParts(design, loss, survivor, input),
        ];
    const singles = primary.some(isLeft) ? singleStores(design, input) : [];
    const joined = withNewPods(joinedParts(parts), singles, { ...loss, name: loss.location });
    const { steps, wayBack } = hasOneCluster(design) ? joined : inCluster(joined, input.homeSite);
    // Users must not return to a location in which a store stays fenced.
    const returns = steps.length > 0 && fencedForGood({ steps, wayBack }).length === 0;
    const isSite = input.model.topology.sites.some(({ name }) => name === loss.location);
    const hasMovedPods = hasOneCluster(design) && isSite && !primary.every(isLeft);
    const restart =
      hasMovedPods && (returns || wayBack.length > 0)
        ? restartSteps(loss.location, safeToRestart(input.model))
        : [];
    return {
      loss,
      survivor,
      stuck: parts.flatMap(({ stuck }) => stuck ?? []),
      steps: withOtherTimes(steps, input.times),
      wayBack: [...wayBack, ...restart, ...(returns ? [{ restoreTrafficTo: loss.location }] : [])],
    };
  });
}

function singleStores({ stores }: Arrangement, { model }: DesignInput): { of: string; hasClaims: boolean }[] {
  return stores.filter(isSingle).map(({ store: { of } }) => ({
    of,
    hasClaims: model.objects.some((object) => subjectOf(object) === of && hasRenewableClaims(object)),
  }));
}

/** Returns the stores that a runbook fences, but has no way back for. */
export function fencedForGood({ steps, wayBack }: RunbookPart): string[] {
  const returning = ["etcd", ...wayBack.map(({ rebuildReplica }) => rebuildReplica?.of)];
  return steps.flatMap(({ fence }) => (fence === undefined || returning.includes(fence.of) ? [] : fence.of));
}

/** `added` are the steps that get the nodes which replace the home site. */
export function actorsOf(
  design: Arrangement,
  runbooks: readonly DesignRunbook[],
  added: readonly StepInput[],
  input: DesignInput,
): ActorInput[] {
  const { trigger, decide } = input.times;
  return runbooks.flatMap((runbook) => {
    const { location } = runbook.loss;
    const steps = allSteps(runbook, location);
    const actor = (name: string, actions: readonly StepInput[]): ActorInput[] =>
      actions.length === 0
        ? []
        : [{ name, when: triggerOf(runbook, trigger), after: decide, do: [...actions] }];
    const nodes = location === input.homeSite ? added : [];
    // A restore needs its nodes first. The other steps do not wait for them.
    if (design.layout === "backups") return actor(`${location}-lost`, [...nodes, ...steps]);
    return [...actor(`${location}-lost`, steps), ...actor(`${location}-nodes`, nodes)];
  });
}

/** A runbook starts once its place has been unreachable for `time`, unless the successor is unreachable too. */
export function triggerOf(
  { loss, survivor }: Pick<DesignRunbook, "loss" | "survivor">,
  time: string,
): ActorInput["when"] {
  return { unreachable: { location: loss.location, unless: survivor, for: time } };
}

/** The steps with which the rest of the primary cluster continues. */
function survivalParts(
  design: Arrangement,
  loss: LostPlace,
  placed: readonly RunbookPart[],
  input: DesignInput,
  goal: DesignGoal,
): StorePart[] {
  const ofEtcd = etcdSteps(design, loss, input);
  const cluster = primaryCluster(design, input);
  const losesStandby = !cluster.some((centre) => loss.centres.includes(centre));
  const restoresEtcd = ofEtcd.steps.length > 0;
  const mayBeCutOff = loss.centres.length === 1 && goal.recovered.includes("anyIsolation");
  // A step that finds no member stops the runbook, so the stores that may have none in the successor come last.
  const isSparse = ({ centres, replicas }: StoreChoice): number =>
    Number(centres === undefined && replicas < cluster.length);
  const ofStores = design.stores
    .toSorted((a, b) => isSparse(a) - isSparse(b))
    .map((choice): StorePart => {
      if (losesStandby) return standbyPart(choice, design, loss, input);
      const successor =
        loss.successor ?? (choice.centres ?? cluster).find((centre) => !loss.centres.includes(centre));
      const lost = lostReplicas(choice, design, loss, input);
      if (successor === undefined || lost === 0) return NO_STEPS;
      // A store that fails over once etcd is back leaves an old primary behind too.
      const needsFence = restoresEtcd && lost < choice.replicas && !design.promotesByHand;
      const partFor = (damage: StoreLoss): RunbookPart | undefined =>
        recoveryPart(withReplicas(choice), { ...damage, needsFence }, loss, successor, input);
      // Without a documented recovery, the design misses with the store's outage.
      return (
        partFor(lossInCluster(choice, design, loss, { successor, restoresEtcd, mayBeCutOff }, input)) ?? {
          ...(partFor({}) ?? NO_STEPS),
          ...(!isSingle(choice) && { stuck: choice.store }),
        }
      );
    });
  return [ofEtcd, ...placed, ...ofStores];
}

/** A design can add replicas to a store that has one workload. */
function withReplicas({ store, replicas }: StoreChoice): ApplicationModel {
  const members = store.application.members.map((member) =>
    store.isPlaced && member.workload === store.of ? { ...member, replicas } : member,
  );
  return { ...store.application, members };
}

function etcdSteps(
  design: Arrangement,
  { location, centres }: LostPlace,
  { times }: DesignInput,
): RunbookPart {
  const { etcd } = design;
  if (etcd === undefined || keepsQuorum(etcd, centres) || times.restoreEtcd === undefined) return NO_STEPS;
  const survivor = Object.keys(etcd).find((centre) => (etcd[centre] ?? 0) > 0 && !centres.includes(centre));
  if (survivor === undefined) return NO_STEPS;
  return etcdPart(location, firstMemberIn(survivor), times.restoreEtcd);
}

/** Names the cluster in the steps that act on etcd, nodes or pods. Only the cluster at home has such steps. */
function inCluster({ steps, wayBack }: RunbookPart, cluster: string): RunbookPart {
  const named = (step: StepInput): StepInput =>
    needsCluster(step) && (step.cluster ?? step.scaleUp) === undefined ? { ...step, cluster } : step;
  return { steps: steps.map(named), wayBack: wayBack.map(named) };
}

/** A store stops waiting for its only standby cluster once that is fenced. */
function standbyPart(
  choice: StoreChoice,
  design: Arrangement,
  loss: LostPlace,
  input: DesignInput,
): RunbookPart {
  const { promote } = input.times;
  const cluster = primaryCluster(design, input);
  const isAlone = [...input.home, ...input.remote].every(
    (centre) => cluster.includes(centre) || loss.centres.includes(centre),
  );
  const waits = isAlone && acrossClustersOf(choice, design, input)?.mode === "sync" && promote !== undefined;
  const { steps, wayBack } =
    recoveryPart(choice.store.application, { needsFence: waits }, loss, input.homeSite, input) ?? NO_STEPS;
  return { steps: steps.map((step) => ({ ...step, duration: promote })), wayBack };
}

/** The steps with which another cluster takes over from the primary one. */
function takeoverParts(
  design: Arrangement,
  loss: LostPlace,
  survivor: string,
  input: DesignInput,
): RunbookPart[] {
  const target = design.layout === "clusterPerCentre" ? survivor : standbyName(input);
  return design.stores.flatMap((choice) => {
    const across = acrossClustersOf(choice, design, input);
    if (across === undefined || across.promoteAfter !== undefined) return [];
    const damage = lossOfCluster(across, replicationOf(choice, design, input).blocks);
    return recoveryPart(choice.store.application, damage, loss, target, input) ?? [];
  });
}

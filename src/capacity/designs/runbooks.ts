/**
 * Writes the runbooks of a design: one for each centre or site from whose loss it does not recover by itself. One team
 * performs the steps in turn, while new nodes are on their way.
 */

import { SECOND } from "../../base/units/time.js";
import type { ApplicationModel } from "../../cluster/applications/rules/model.js";
import { keepsQuorum } from "../../cluster/applications/rules/quorum.js";
import type { StoreLoss } from "../../cluster/applications/rules/recovery-steps.js";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.js";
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
} from "../../scenario/applications/runbook-steps.js";
import { isReduced, lossOfCluster, standbyNameOf, WARM_FRACTION } from "../../scenario/cluster-layouts.js";
import { hasRenewableClaims } from "../../scenario/compile/actors.js";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.js";
import type { DesignBasis } from "./basis.js";
import { type Design, hasOneCluster, primaryCluster } from "./design.js";
import type { Goal, PlaceLoss } from "./goal.js";
import { placedSteps } from "./placed-steps.js";
import { recoveryPart } from "./recovery-part.js";
import { acrossClustersOf, replicationOf } from "./replication.js";
import { isQuorum, replicasIn, type StoreChoice } from "./stores.js";
import { withOtherTimes } from "./times.js";

export interface DesignRunbook extends RunbookPart {
  readonly loss: Pick<PlaceLoss, "location" | "centres">;
  /** A centre that takes over. */
  readonly survivor: string;
}

export function standbyName({ model: { topology }, homeSite }: DesignBasis): string {
  return standbyNameOf(topology.sites.filter(({ name }) => name !== homeSite));
}

export function runbooksOf(design: Design, basis: DesignBasis, goal: Goal): DesignRunbook[] {
  if (basis.times.decide === undefined) return [];
  const losses: DesignRunbook["loss"][] = goal.places.filter(({ needsRecovery }) => needsRecovery);
  const primary = primaryCluster(design, basis);
  // The trigger for the place of the primary cluster also fires if only that cluster is lost.
  if (
    goal.recovered.includes("anyCluster") &&
    !hasOneCluster(design) &&
    !losses.some(({ centres }) => centres.join() === primary.join())
  )
    losses.push({
      location: primary.length === basis.home.length ? basis.homeSite : (primary[0] ?? ""),
      centres: primary,
    });
  return losses.flatMap((loss) => {
    const isLeft = (centre: string): boolean => !loss.centres.includes(centre);
    const survivor = [...basis.home, ...basis.remote].find(isLeft);
    if (survivor === undefined || (hasOneCluster(design) && !primary.some(isLeft))) return [];
    // The stores in pods may need their volumes, so they follow the storage.
    const placed = placedSteps(loss, basis);
    const parts = primary.some(isLeft)
      ? survivalParts(design, loss, placed, basis)
      : [
          { steps: scaleSteps(design, basis, goal), wayBack: [] },
          ...placed,
          ...takeoverParts(design, loss, survivor, basis),
        ];
    const singles = hasOneCluster(design) ? standaloneStores(basis) : [];
    const { steps, wayBack } = withNewPods(joinedParts(parts), singles, { ...loss, name: loss.location });
    const addsNodes = design.addsNodes && loss.location === basis.homeSite;
    if (steps.length === 0 && !addsNodes) return [];
    // Users must not return to a location in which a store stays fenced.
    const returns = steps.length > 0 && fencedForGood({ steps, wayBack }).length === 0;
    const isSite = basis.model.topology.sites.some(({ name }) => name === loss.location);
    const hasMovedPods = hasOneCluster(design) && isSite && !primary.every(isLeft);
    const restart =
      hasMovedPods && (returns || wayBack.length > 0)
        ? restartSteps(loss.location, safeToRestart(basis.model))
        : [];
    return {
      loss,
      survivor,
      steps: withOtherTimes(steps, basis.times),
      wayBack: [...wayBack, ...restart, ...(returns ? [{ restoreTrafficTo: loss.location }] : [])],
    };
  });
}

function standaloneStores({ stores, model }: DesignBasis): { of: string; hasClaims: boolean }[] {
  return stores
    .filter(({ isStandalone }) => isStandalone)
    .map(({ of }) => ({
      of,
      hasClaims: model.objects.some((one) => subjectOf(one) === of && hasRenewableClaims(one)),
    }));
}

/** Returns the stores that a runbook fences, but has no way back for. */
export function fencedForGood({ steps, wayBack }: RunbookPart): string[] {
  const returning = ["etcd", ...wayBack.map(({ rebuildReplica }) => rebuildReplica?.of)];
  return steps.flatMap(({ fence }) => (fence === undefined || returning.includes(fence.of) ? [] : fence.of));
}

/** `added` are the steps that get the nodes which replace the home site. */
export function actorsOf(
  design: Design,
  runbooks: readonly DesignRunbook[],
  added: readonly StepInput[],
  basis: DesignBasis,
): ActorInput[] {
  const { trigger, decide } = basis.times;
  return runbooks.flatMap((runbook) => {
    const {
      loss: { location },
      survivor,
    } = runbook;
    const steps = allSteps(runbook, location);
    const actor = (name: string, own: readonly StepInput[]): ActorInput[] =>
      own.length === 0
        ? []
        : [
            {
              name,
              when: { unreachable: { location, unless: survivor, for: trigger } },
              after: decide,
              do: [...own],
            },
          ];
    const nodes = location === basis.homeSite ? added : [];
    // A restore needs its nodes first. The other steps do not wait for them.
    if (design.layout === "backups") return actor(`${location}-lost`, [...nodes, ...steps]);
    return [...actor(`${location}-lost`, steps), ...actor(`${location}-nodes`, nodes)];
  });
}

/** The steps with which the rest of the primary cluster continues. */
function survivalParts(
  design: Design,
  loss: DesignRunbook["loss"],
  placed: readonly RunbookPart[],
  basis: DesignBasis,
): RunbookPart[] {
  const ofEtcd = etcdSteps(design, loss, basis);
  const cluster = primaryCluster(design, basis);
  const losesStandby = !cluster.some((centre) => loss.centres.includes(centre));
  const ofStores = design.stores.map((choice) => {
    if (losesStandby) return standbyPart(choice, design, loss, basis);
    const successor = (choice.centres ?? cluster).find((centre) => !loss.centres.includes(centre));
    const lost = lostReplicas(choice, design, loss, basis);
    if (successor === undefined || lost === 0) return NO_STEPS;
    // A store that fails over once etcd is back leaves an old primary behind too.
    const needsFence = ofEtcd.steps.length > 0 && lost < choice.replicas;
    const partFor = (damage: StoreLoss): RunbookPart | undefined =>
      recoveryPart(withReplicas(choice), { ...damage, needsFence }, loss, successor, basis);
    // Without a documented recovery, the design misses with the store's outage.
    return partFor(lossOf(choice, design, loss, successor, basis)) ?? partFor({}) ?? NO_STEPS;
  });
  return [ofEtcd, ...placed, ...ofStores];
}

/** A design can add replicas to a store that has one workload. */
function withReplicas({ store, replicas }: StoreChoice): ApplicationModel {
  const members = store.application.members.map((one) =>
    store.isPlaced && one.workload === store.of ? { ...one, replicas } : one,
  );
  return { ...store.application, members };
}

/** Where the manifests place a store, a loss is assumed to take its share of the cluster's centres. */
function lostReplicas(
  choice: StoreChoice,
  design: Design,
  loss: DesignRunbook["loss"],
  basis: DesignBasis,
): number {
  return replicasIn({ ...choice, centres: choice.centres ?? primaryCluster(design, basis) }, loss.centres)[1];
}

function etcdSteps(
  design: Design,
  { location, centres }: DesignRunbook["loss"],
  { times, homeSite }: DesignBasis,
): RunbookPart {
  const { etcd } = design;
  if (etcd === undefined || keepsQuorum(etcd, centres) || times.restoreEtcd === undefined) return NO_STEPS;
  const survivor = Object.keys(etcd).find((centre) => (etcd[centre] ?? 0) > 0 && !centres.includes(centre));
  if (survivor === undefined) return NO_STEPS;
  const { steps, wayBack } = etcdPart(location, firstMemberIn(survivor), times.restoreEtcd);
  const inCluster = (step: StepInput): StepInput =>
    hasOneCluster(design) ? step : { ...step, cluster: homeSite };
  return { steps: steps.map(inCluster), wayBack: wayBack.map(inCluster) };
}

/** A store stops waiting for its only standby cluster once that is fenced. */
function standbyPart(
  choice: StoreChoice,
  design: Design,
  loss: DesignRunbook["loss"],
  basis: DesignBasis,
): RunbookPart {
  const { promote } = basis.times;
  const cluster = primaryCluster(design, basis);
  const isAlone = [...basis.home, ...basis.remote].every(
    (centre) => cluster.includes(centre) || loss.centres.includes(centre),
  );
  const waits = isAlone && acrossClustersOf(choice, design, basis)?.mode === "sync" && promote !== undefined;
  const { steps, wayBack } =
    recoveryPart(choice.store.application, { needsFence: waits }, loss, basis.homeSite, basis) ?? NO_STEPS;
  return { steps: steps.map((step) => ({ ...step, duration: promote })), wayBack };
}

/** What is left of a store of which the primary cluster loses a part. */
function lossOf(
  choice: StoreChoice,
  design: Design,
  loss: DesignRunbook["loss"],
  successor: string,
  basis: DesignBasis,
): StoreLoss {
  const { votes, application, isStandalone } = choice.store;
  if (isStandalone) return hasOneCluster(design) ? { lacks: "data" } : {};
  const lost = lostReplicas(choice, design, loss, basis);
  const left = choice.replicas - lost;
  const { confirmations, promoteAsync, blocks } = replicationOf(choice, design, basis);
  const isSynchronous = application.serves === "primary" && confirmations > 0;
  const writes = !isSynchronous ? undefined : blocks && left <= confirmations ? "blocked" : "synchronous";
  const preferred = application.primaryIn.map((id) => basis.model.topology.centres[id]?.name);
  const keepsHome =
    basis.home.includes(successor) &&
    !loss.centres.some((centre) => basis.home.includes(centre) || preferred.includes(centre));
  if (votes && !isQuorum(choice, left)) return { lacks: "quorum", writes, keepsHome };
  if (application.serves !== "primary") return {};
  // Whichever replicas the primary has chosen to confirm its writes, one is left if it loses no more than their number.
  const hasCandidate = lost <= confirmations || (promoteAsync && !exceedsLagLimit(application));
  const failsOver = application.election !== "none" && hasCandidate;
  return { lacks: keepsHome || failsOver ? undefined : "primary", writes };
}

/** Whether the usual lag of an asynchronous replica is above Patroni's `maximum_lag_on_failover`. */
function exceedsLagLimit({
  lock,
  replication,
  writesPerSecond = 0,
  writeBytes = 0,
}: ApplicationModel): boolean {
  return lock !== undefined && (replication.lagUs / SECOND) * writesPerSecond * writeBytes > lock.lagBytesMax;
}

/** The steps that give a standby cluster the goal's part of each Deployment, and all replicas of the rest. */
export function scaleSteps({ layout }: Design, basis: DesignBasis, { capacity }: Goal): StepInput[] {
  const { model, stores } = basis;
  const cluster = standbyName(basis);
  if (layout !== "backups" && layout !== "coldStandby" && layout !== "warmStandby") return [];
  if (capacity === 1) return [{ scaleUp: cluster }];
  if (layout === "warmStandby" && capacity <= WARM_FRACTION) return [];
  const applications = stores.map(({ application }) => application);
  return model.objects.filter(isScalable).flatMap((one): StepInput | [] => {
    const of = subjectOf(one);
    const isPartial = isReduced(one, applications);
    const replicas = Math.ceil((isPartial ? capacity : 1) * (basis.sizes.get(of) ?? 0));
    return isPartial || layout === "backups" ? { scale: { of, replicas }, cluster } : [];
  });
}

/** The steps with which another cluster takes over from the primary one. */
function takeoverParts(
  design: Design,
  loss: DesignRunbook["loss"],
  survivor: string,
  basis: DesignBasis,
): RunbookPart[] {
  const target = design.layout === "clusterPerCentre" ? survivor : standbyName(basis);
  return design.stores.flatMap((choice) => {
    const across = acrossClustersOf(choice, design, basis);
    if (across === undefined || across.promoteAfter !== undefined) return [];
    const damage = lossOfCluster(across, replicationOf(choice, design, basis).blocks);
    return recoveryPart(choice.store.application, damage, loss, target, basis) ?? [];
  });
}

/**
 * Writes the runbooks of a design: one for each centre or site from whose loss it does not recover by itself. One team
 * performs the steps in turn, while new nodes are on their way. They end with the recovery. The way back is not part of them.
 */
import { SECOND } from "../../base/units/time.js";
import type { ApplicationModel } from "../../cluster/applications/rules/model.js";
import { promotesWithoutQuorum, refusedProcedures } from "../../cluster/applications/rules/procedures.js";
import { keepsQuorum } from "../../cluster/applications/rules/quorum.js";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.js";
import type { ActorInput, StepInput } from "../../scenario/schema/actors.js";
import type { Basis } from "./basis.js";
import { type Design, hasOneCluster, primaryCluster } from "./design.js";
import type { Goal, PlaceLoss } from "./goal.js";
import { placedSteps } from "./placed-steps.js";
import { acrossClustersOf, replicationOf } from "./replication.js";
import { isQuorum, replicasIn, type StoreChoice } from "./stores.js";
import { withOtherTimes } from "./times.js";

export interface Runbook {
  readonly loss: Pick<PlaceLoss, "location" | "centres">;
  /** A centre that takes over. */
  readonly survivor: string;
  readonly steps: readonly StepInput[];
}

/** The part of each Deployment that a warm standby runs. */
export const WARM_FRACTION = 0.25;

/** The name of the cluster that has all remote centres. A cluster may have a site's name only if it is that site. */
export function standbyName({ model: { topology }, homeSite }: Basis): string {
  const [only, second] = topology.sites.filter(({ name }) => name !== homeSite);
  return only !== undefined && second === undefined ? only.name : "standby";
}

export function runbooksOf(design: Design, basis: Basis, goal: Goal): Runbook[] {
  if (basis.times.decide === undefined) return [];
  const losses: Runbook["loss"][] = goal.places.filter(({ needsRecovery }) => needsRecovery);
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
    const steps = primary.some(isLeft)
      ? survivalSteps(design, loss, placed, basis)
      : [...scaleSteps(design, basis, goal), ...placed, ...takeoverSteps(design, loss, survivor, basis)];
    // The old members must be stopped before anything can take their place.
    steps.sort((a, b) => Number(b.fence !== undefined) - Number(a.fence !== undefined));
    const addsNodes = design.addsNodes && loss.location === basis.homeSite;
    return steps.length > 0 || addsNodes ? { loss, survivor, steps: withOtherTimes(steps, basis.times) } : [];
  });
}

/** `added` are the steps that get the nodes which replace the home site. */
export function actorsOf(
  design: Design,
  runbooks: readonly Runbook[],
  added: readonly StepInput[],
  basis: Basis,
): ActorInput[] {
  const { trigger, decide } = basis.times;
  return runbooks.flatMap(({ loss: { location }, survivor, steps }) => {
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
function survivalSteps(
  design: Design,
  loss: Runbook["loss"],
  placed: readonly StepInput[],
  basis: Basis,
): StepInput[] {
  const ofEtcd = etcdSteps(design, loss, basis);
  const ofStores = design.stores.flatMap((choice) => {
    const { of, application } = choice.store;
    const steps = unlessRefused(storeSteps(choice, design, loss, basis), application, "promoteReplica");
    // A store that fails over once etcd is back leaves an old primary behind too. One without survivors does not.
    const lost = lostReplicas(choice, design, loss, basis);
    const needsFence = ofEtcd.length > 0 && lost > 0 && lost < choice.replicas;
    return needsFence && !steps.some(({ fence }) => fence)
      ? [{ fence: { of, in: loss.location } }, ...steps]
      : steps;
  });
  return [...ofEtcd, ...placed, ...ofStores];
}

/** A refused step would stop the runbook for all stores. This store gets no steps then, so the design misses with its outage. */
function unlessRefused(
  steps: StepInput[],
  application: ApplicationModel,
  promotion: "promoteReplica" | "promoteCluster",
): StepInput[] {
  const isRefused = refusedProcedures(application).some((name) =>
    steps.some((step) => (step.promoteReplica ? name === promotion : name in step)),
  );
  return isRefused ? [] : steps;
}

/** Where the manifests place a store, a loss is assumed to take its share of the cluster's centres. */
function lostReplicas(choice: StoreChoice, design: Design, loss: Runbook["loss"], basis: Basis): number {
  return replicasIn({ ...choice, centres: choice.centres ?? primaryCluster(design, basis) }, loss.centres)[1];
}

function etcdSteps(
  design: Design,
  { location, centres }: Runbook["loss"],
  { times, homeSite }: Basis,
): StepInput[] {
  const { etcd } = design;
  if (etcd === undefined || keepsQuorum(etcd, centres) || times.restoreEtcd === undefined) return [];
  const survivor = Object.keys(etcd).find((centre) => (etcd[centre] ?? 0) > 0 && !centres.includes(centre));
  if (survivor === undefined) return [];
  const cluster = !hasOneCluster(design) && { cluster: homeSite };
  return [
    { fence: { of: "etcd", in: location }, ...cluster },
    { forceNewCluster: `etcd-${survivor}-0`, duration: times.restoreEtcd, ...cluster },
  ];
}

/** The steps for a store of which the primary cluster loses a part, or whose standby cluster is lost. */
function storeSteps(choice: StoreChoice, design: Design, loss: Runbook["loss"], basis: Basis): StepInput[] {
  const { of, votes, application } = choice.store;
  const { promote } = basis.times;
  const cluster = primaryCluster(design, basis);
  if (!cluster.some((centre) => loss.centres.includes(centre))) {
    const isAlone = [...basis.home, ...basis.remote].every(
      (centre) => cluster.includes(centre) || loss.centres.includes(centre),
    );
    const waits = isAlone && acrossClustersOf(choice, design, basis)?.mode === "sync";
    return waits && promote !== undefined ? [{ fence: { of, in: loss.location }, duration: promote }] : [];
  }
  const survivor = (choice.centres ?? cluster).find((centre) => !loss.centres.includes(centre));
  const lost = lostReplicas(choice, design, loss, basis);
  if (survivor === undefined || promote === undefined || lost === 0) return [];
  const fence = { fence: { of, in: loss.location } };
  const left = choice.replicas - lost;
  const lacksQuorum = votes && !isQuorum(choice, left);
  if (lacksQuorum && !promotesWithoutQuorum(application))
    return [fence, { forceQuorum: { of, in: survivor }, duration: promote }];
  if (application.serves !== "primary") return [];
  const { confirmations, promoteAsync, blocks } = replicationOf(choice, design, basis);
  const relax = blocks && left <= confirmations ? [{ relaxReplication: { of } }] : [];
  const preferred = application.primaryIn.map((id) => basis.model.topology.centres[id]?.name);
  const keepsPrimary =
    basis.home.includes(survivor) &&
    !loss.centres.some((centre) => basis.home.includes(centre) || preferred.includes(centre));
  // Whichever replicas the primary has chosen to confirm its writes, one is left if it loses no more than their number.
  const hasCandidate = lost <= confirmations || (promoteAsync && !exceedsLagLimit(application));
  const failsOver = application.election !== "none" && !lacksQuorum && hasCandidate;
  if ((keepsPrimary && !lacksQuorum) || failsOver)
    return relax.map((step) => ({ ...step, duration: promote }));
  return [fence, { promoteReplica: { of, in: survivor }, duration: promote }, ...relax];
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
export function scaleSteps({ layout }: Design, basis: Basis, { capacity }: Goal): StepInput[] {
  const { model, stores } = basis;
  const cluster = standbyName(basis);
  if (layout !== "backups" && layout !== "coldStandby" && layout !== "warmStandby") return [];
  if (capacity === 1) return [{ scaleUp: cluster }];
  if (layout === "warmStandby" && capacity <= WARM_FRACTION) return [];
  const ofStores = stores.flatMap(({ application }) => [
    ...application.members.map(({ workload }) => workload),
    ...application.operators,
  ]);
  return model.objects.filter(isScalable).flatMap((one): StepInput | [] => {
    const of = subjectOf(one);
    const isReduced =
      one.kind === "Deployment" && one.metadata.namespace !== "kube-system" && !ofStores.includes(of);
    const replicas = Math.ceil((isReduced ? capacity : 1) * (basis.sizes.get(of) ?? 0));
    return isReduced || layout === "backups" ? { scale: { of, replicas }, cluster } : [];
  });
}

/** The steps with which another cluster takes over from the primary one. */
function takeoverSteps(
  design: Design,
  { location }: Runbook["loss"],
  survivor: string,
  basis: Basis,
): StepInput[] {
  const target = design.layout === "clusterPerCentre" ? survivor : standbyName(basis);
  const stepsOf = (choice: StoreChoice): StepInput[] => {
    const { of } = choice.store;
    const across = acrossClustersOf(choice, design, basis);
    if (across === undefined || across.promoteAfter !== undefined) return [];
    const fence = { fence: { of, in: location } };
    const relax =
      replicationOf(choice, design, basis).blocks && across.standbyReplicas === 1
        ? [{ relaxReplication: { of } }]
        : [];
    if (across.mode === "none") return [fence, { restoreData: { of, in: target } }];
    const { promote } = basis.times;
    return promote === undefined
      ? []
      : [fence, { promoteReplica: { of, in: target }, duration: promote }, ...relax];
  };
  return design.stores.flatMap((one) => unlessRefused(stepsOf(one), one.store.application, "promoteCluster"));
}

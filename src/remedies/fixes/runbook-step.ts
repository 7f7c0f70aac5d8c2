/** Adds the step that a runbook lacks. A store gets only the steps that its product documents, each with its fence. */

import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import { formatDuration } from "../../base/units/time.ts";
import { backupCentresOf } from "../../cluster/applications/rules/model.ts";
import { storeOf, storeRulesOf } from "../../cluster/applications/rules/places.ts";
import { assumedStepUs } from "../../cluster/applications/rules/procedures.ts";
import { recoverySteps, type StoreLoss } from "../../cluster/applications/rules/recovery-steps.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { centreAt } from "../../cluster/network/rules/locations.ts";
import { etcdPart, type RunbookPart, storePart } from "../../scenario/applications/runbook-steps.ts";
import { unmetNeed } from "../../scenario/compile/data-steps.ts";
import { TIMES } from "../../scenario/init/study/actors.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { centresAt, type Loss, lossIn, phaseOf, runbookFor, storeIn, withSteps } from "./runbook-edits.ts";

interface Addition extends RunbookPart {
  readonly cost: string;
}

const COSTS = {
  takeover: "A takeover loses the writes that have not reached the survivors.",
  restore: "A restore loses the writes since the backup.",
  relax: "Until the replica is back, a failover can promote a member that lacks writes.",
  fence: "Fenced members stay out until people let them in again.",
} as const;

export const FIXES = defineFixes({
  /** The subject is `etcd`, a store, or what fails. A run does not tell where a store has replicas left, so each successor is tried. */
  runbookStep: {
    rank: RANK.setting,
    alternatives: eachOf(...[0, 1, 2].map(missingStep)),
    limit: "Seatrial adds only a documented step that the runbook for a lost centre, site or cluster lacks",
  },
});

function missingStep(nth: number): Proposal {
  return (situation) => {
    const { model, failures, cause } = situation;
    const losses = failures.flatMap((one) => {
      const loss = lossIn(one, model.topology);
      // Users wait for a location that has been repaired, and not for the one that is lost now.
      const isBlamed =
        cause?.kind === "manualFailback" ? one.repairUs !== undefined : one.name === cause?.failure;
      return loss ? { loss, isBlamed } : [];
    });
    const { loss } =
      losses.find(({ isBlamed }) => isBlamed) ?? (losses.length === 1 ? losses[0] : undefined) ?? {};
    const addition = loss && additionFor(situation, loss, nth);
    const change = addition && withSteps(situation, loss, addition);
    return change && { ...change, caveats: [addition.cost] };
  };
}

function additionFor(situation: Situation, loss: Loss, nth: number): Addition | undefined {
  const { subject, cause, root } = situation;
  if (cause === undefined) return missingFence(situation, loss);
  if (subject === "etcd") return etcdRecovery(situation, loss);
  if (root?.kind === "reducedCluster") {
    const cost = "The standby cluster needs nodes for all its replicas.";
    return { steps: [{ scaleUp: root.cluster }], wayBack: [], cost };
  }
  const wayBack = [{ restoreTrafficTo: loss.name }];
  if (cause.kind === "manualFailback")
    return (
      runbookFor(situation, loss) && { steps: [], wayBack, cost: "Users return without a further decision." }
    );
  if (subject !== "traffic") return storeRecovery(situation, loss, nth);
  const cost = "The other locations must carry all the traffic.";
  return { steps: [{ shiftTrafficFrom: loss.name }], wayBack, cost };
}

/** For a loss of data. An old primary that is only cut off keeps accepting writes after a takeover. */
function missingFence(situation: Situation, loss: Loss): Addition | undefined {
  const { subject: of } = situation;
  const takesOver = runbookFor(situation, loss)?.actor.do.some(
    (step) => storeIn(step) === of && phaseOf(step) !== "fence" && !step.relaxReplication,
  );
  const cluster = of === "etcd" && clusterOf(situation, loss)?.name;
  const fence = { fence: { of, in: loss.name }, ...(cluster && situation.model.clusters && { cluster }) };
  return takesOver ? { steps: [fence], wayBack: [], cost: COSTS.fence } : undefined;
}

function clusterOf({ model }: Situation, { centres }: Loss) {
  const lost = model.topology.centres.find(({ name }) => centres.includes(name));
  return clustersOf(model).find((one) => lost !== undefined && one.centres.includes(lost.id));
}

function etcdRecovery(situation: Situation, loss: Loss): Addition | undefined {
  const cluster = clusterOf(situation, loss);
  if (cluster === undefined || cluster.model.controlPlane.isManaged) return undefined;
  const own = cluster.model;
  const survivor = own.controlPlane.etcd.members.find(({ centre, isLearner }) => {
    const place = own.topology.centres[centreAt(own, centre)];
    return !isLearner && place !== undefined && !loss.centres.includes(place.name);
  });
  if (survivor === undefined) return undefined;
  const { steps, wayBack } = etcdPart(loss.name, survivor.name, TIMES.etcd);
  const target = situation.model.clusters && { cluster: cluster.name };
  return {
    steps: steps.map((step) => ({ ...step, ...target })),
    wayBack: wayBack.map((step) => ({ ...step, ...target })),
    cost: "forceNewCluster loses the changes that the last etcd member lacks.",
  };
}

function storeRecovery({ model, subject, cause }: Situation, loss: Loss, nth: number): Addition | undefined {
  const { topology, placedStores = [] } = model;
  const store = storeOf(subject, storeRulesOf(model));
  const facts = cause?.facts ?? {};
  const damage = damageOf(facts);
  if (store === undefined || damage === undefined || facts.hasCopies) return undefined;
  const isLeft = (ids: readonly number[] = [], location?: string): boolean =>
    topology.centres.some(
      ({ id, name }) =>
        ids.includes(id) &&
        (location ? centresAt(location, topology).includes(name) : !loss.centres.includes(name)),
    );
  const placed = placedStores.find(({ name }) => name === store.name);
  const isAcross = placed ? !isLeft(placed.centres) : damage.lacks === "cluster" || damage.lacks === "data";
  const ofPods = topology.nodes.map(({ centre }) => centre);
  const homes = placed ? (isAcross ? placed.standby?.centres : placed.centres) : ofPods;
  const successor = loss.successors.filter((one) => isLeft(homes, one))[nth];
  const lacks =
    placed && isAcross ? "cluster" : placed && damage.lacks === "cluster" ? "primary" : damage.lacks;
  const recovery = recoverySteps(store, {
    ...damage,
    lacks,
    hasBackup: isLeft(backupCentresOf(store.recovery)),
  });
  if (successor === undefined || recovery === undefined) return undefined;
  const places = { lost: loss.name, successor };
  // The provider of a managed database takes its own time to promote a standby.
  const providerUs = lacks === "cluster" ? assumedStepUs(store, "promoteReplica") : undefined;
  const duration = providerUs === undefined ? TIMES.promote : formatDuration(providerUs);
  const { steps, wayBack } = storePart(recovery, store.name, places, duration);
  const canReturn = !lacks || unmetNeed("rebuildReplica", store, topology, loss.name) === undefined;
  const cost = recovery.steps.includes("restoreData") ? COSTS.restore : lacks ? COSTS.takeover : COSTS.relax;
  return { steps, wayBack: canReturn ? wayBack : [], cost };
}

function damageOf({ outage, storage, placement }: CauseFacts): StoreLoss | undefined {
  switch (storage?.reason ?? outage) {
    case "noFailover":
    case "noCandidate":
    case "lagAboveLimit":
      return { lacks: "primary" };
    case "noQuorum":
    case "tooFewMembers":
    case "membersCutOff":
      return { lacks: "quorum" };
    // A fence hides what the survivors lack.
    case "fenced":
      return { lacks: placement?.kind === "tooFewMembers" ? "quorum" : "primary" };
    case "notPromoted":
      return { lacks: "cluster" };
    case "notRestored":
      return { lacks: "data" };
    case "noSyncReplica":
    case "blockedMirror":
      return { writes: "blocked" };
    default:
      return undefined;
  }
}

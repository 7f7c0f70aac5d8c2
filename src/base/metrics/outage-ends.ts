/** Decides what ended an outage: the cluster itself, an operator, or the repair of the failure. */

import { present } from "../assert.ts";
import type { Micros } from "../units/time.ts";
import type { CauseKindName } from "./cause-kinds.ts";
import { type ConditionRow, isPlacedFailover } from "./conditions.ts";
import { type FailureRow, outageStartUs, type Replication, type ServiceRecovery } from "./replication.ts";
import type { EndedOutage } from "./runbooks.ts";

/**
 * What ended an outage:
 * - `automatic`: the cluster recovered by itself, or there was no outage
 * - `operator`: a manual action of the scenario
 * - `repair`: the end of the failure itself, so the cluster did not work around it
 * - `none`: it lasted until the end of the run
 */
export type OutageEnd = "automatic" | "operator" | "repair" | "none";

type Run = Pick<Replication, "failures" | "unfelt" | "conditions" | "causes" | "facts" | "runbooks">;

/** Kubernetes works around these only by marking nodes NotReady. If it has not done so in time, it never will. */
export const NETWORK_CAUSES: readonly CauseKindName[] = [
  "partition",
  "packetLoss",
  "slowNetwork",
  "slowCommit",
];

/** Returns the recovery of one of the workload's Services, which can differ from that of the workload. */
export function recoveryIn(row: FailureRow, of: string): ServiceRecovery {
  const { censored, preShare, minShare, outageAfterUs, isUnattributed } = row;
  const rtoUs = censored ? present(row.rtoAtLeastUs, "a censored RTO has a lower bound") : (row.rtoUs ?? 0);
  return (
    row.services?.find((service) => service.of === of) ?? {
      of,
      rtoUs,
      censored,
      preShare,
      minShare,
      ...(outageAfterUs !== undefined && { outageAfterUs }),
      ...(isUnattributed && { isUnattributed }),
    }
  );
}

/** A cluster that is down as a whole needs no quorum while another remains. */
export function isWithoutQuorum({ of, condition, facts }: ConditionRow): boolean {
  return of === "etcd" && condition === "noLeader" && facts?.isClusterLost !== true;
}

export function endOf(run: Run, row: FailureRow, service: string, rtoUs: Micros): OutageEnd {
  const { endedUs } = row;
  const { users = row.users ?? [] } = recoveryIn(row, service);
  const atUs = outageStartUs({ atUs: row.atUs, ...recoveryIn(row, service) });
  const untilUs = atUs + rtoUs;
  const stages = users.filter(({ toUs }) => row.atUs + toUs <= untilUs).map(({ stage }) => stage);
  const neededLeaders = stages.includes("controlPlane");
  const isByRunbook = isEndedByRunbook(run, { of: service, untilUs });
  if (stages.includes("repaired") && !wasRecoveringAt(run, service, endedUs ?? 0)) {
    if (!isProviderRepair(run, endedUs)) return "repair";
    return isByRunbook ? "operator" : "automatic";
  }
  // A bypassed link can be repaired while TCP still waits to retransmit on the detour.
  const isBypassed =
    stages.includes("rerouted") &&
    users.some(({ stage, toUs }) => stage === "retransmitted" && row.atUs + toUs >= (endedUs ?? 0));
  // The stages miss the repair of a link if some other change of the endpoints followed it.
  if (
    !isBypassed &&
    endedUs !== null &&
    endedUs > atUs &&
    endedUs <= untilUs &&
    isCutOff(run, service, endedUs)
  )
    return "repair";
  // The control plane can have waited for the repair of another failure, or for an operator.
  const waits = (neededLeaders ? (run.conditions ?? []) : [])
    .filter(
      (one) => isWithoutQuorum(one) && one.untilUs !== null && one.untilUs > atUs && one.untilUs <= untilUs,
    )
    .map((one) => quorumEnd(run, one));
  if (waits.includes("repair")) return "repair";
  if (isByRunbook !== undefined) return isByRunbook ? "operator" : "automatic";
  // Without `runbookCredit`, only the order of events is known. Any other recovery than these ends with a timer.
  const wasHelped =
    waits.includes("operator") ||
    stages.includes("step") ||
    (stages.includes("shifted") && hasIntervention(run, atUs, untilUs));
  return wasHelped ? "operator" : "automatic";
}

/** Whether the Service only waited for the failover of a store outside the cluster, which a repair does not shorten. */
function wasRecoveringAt({ causes }: Run, service: string, atUs: Micros): boolean {
  const own = causes.filter(({ of, fromUs, untilUs }) => of === service && fromUs < atUs && untilUs >= atUs);
  return (
    own.length > 0 &&
    own.every(
      ({ kind, object, facts }) =>
        kind === "staleAddress" || kind === "readOnlyConnection" || isPlacedFailover(object, facts?.outage),
    )
  );
}

function isCutOff({ causes }: Run, service: string, atUs: Micros): boolean {
  return causes.some(
    ({ of, kind, fromUs, untilUs }) =>
      of === service && NETWORK_CAUSES.includes(kind) && fromUs < atUs && untilUs >= atUs,
  );
}

/** A provider's repair of a node needs no person. */
export function isProviderRepair({ conditions = [] }: Run, atUs: Micros | null): boolean {
  return conditions.some(({ condition, fromUs }) => condition === "nodeRepair" && fromUs === atUs);
}

export function quorumEnd(run: Run, row: ConditionRow): OutageEnd {
  const { fromUs, untilUs, cluster } = row;
  if (untilUs === null) return "none";
  if (isEndedByRunbook(run, row) ?? hasIntervention(run, fromUs, untilUs, cluster)) return "operator";
  const isRepaired = [...run.failures, ...(run.unfelt ?? [])].some(
    ({ endedUs }) =>
      endedUs !== null && endedUs > fromUs && endedUs <= untilUs && !isProviderRepair(run, endedUs),
  );
  return isRepaired && !isPlacedFailover(row.of, row.cause) ? "repair" : "automatic";
}

/** Returns undefined if the run does not say. */
function isEndedByRunbook({ facts }: Run, { of, cluster, untilUs }: EndedOutage): boolean | undefined {
  return facts.endedByRunbooks?.some(
    (one) => one.of === of && one.cluster === cluster && one.untilUs === untilUs,
  );
}

function hasIntervention(
  { facts, runbooks = [] }: Run,
  fromUs: Micros,
  untilUs: Micros,
  cluster?: string,
): boolean {
  const isInCluster = (atUs: Micros): boolean =>
    cluster === undefined ||
    runbooks.some(({ steps }) => steps.some((step) => step.actedUs === atUs && step.cluster === cluster));
  return facts.interventionsUs.some((atUs) => atUs >= fromUs && atUs <= untilUs && isInCluster(atUs));
}

/**
 * Decides what the loss of a place leaves of a store, so that its runbook gets the steps that it may need. The places of
 * the replicas are not known yet, so a loss takes as many as an even spread allows. For example, three members over two
 * centres lose two with either centre, and so lack their quorum.
 */

import { SECOND } from "../../base/units/time.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { StoreLoss } from "../../cluster/applications/rules/recovery-steps.ts";
import { type Arrangement, type LostPlace, primaryCluster } from "./arrangement.ts";
import type { DesignInput } from "./input.ts";
import { type Following, replicationOf } from "./replication.ts";
import { isQuorum, replicasIn, type StoreChoice } from "./stores.ts";

interface Circumstances {
  readonly successor: string;
  /** Whether the lost place has the quorum of etcd, so that the runbook restores that first. */
  readonly restoresEtcd: boolean;
  /** Whether the runbook is also for an isolation, during which the lost place still runs. */
  readonly mayBeCutOff: boolean;
}

/** What is left of a store of which the primary cluster loses a part. */
export function lossInCluster(
  choice: StoreChoice,
  design: Arrangement,
  loss: LostPlace,
  { successor, restoresEtcd, mayBeCutOff }: Circumstances,
  input: DesignInput,
): StoreLoss {
  const { votes, application } = choice.store;
  if (isSingle(choice)) return { lacks: "data" };
  const lost = lostReplicas(choice, design, loss, input);
  const left = choice.replicas - lost;
  const { confirmations, promoteAsync, blocks } = replicationOf(choice, design, input);
  const isSynchronous = application.serves === "primary" && confirmations > 0;
  const writes = !isSynchronous ? undefined : blocks && left <= confirmations ? "blocked" : "synchronous";
  const preferred = application.primaryIn.map((id) => input.model.topology.centres[id]?.name);
  const mayHavePrimary =
    !input.home.includes(successor) ||
    loss.centres.some((centre) => input.home.includes(centre) || preferred.includes(centre));
  const keepsHome = !(loss.hasPrimaries ?? mayHavePrimary);
  if (votes && !isQuorum(choice, left)) {
    // A restore would discard the writes of a place with the primaries that may still have its quorum.
    const [lostAtLeast] = replicasIn(inPrimaryCluster(choice, design, input), loss.centres);
    const mayKeepQuorum = loss.hasPrimaries === false && isQuorum(choice, choice.replicas - lostAtLeast);
    return { lacks: "quorum", writes, keepsHome, ...(mayKeepQuorum && { hasBackup: false }) };
  }
  // The brokers of a Kafka on ZooKeeper do not vote, but need as many in-sync replicas.
  if (left < (application.partitions?.minInSync ?? 0)) return { lacks: "quorum" };
  if (application.serves !== "primary") return {};
  // A primary that is cut off with etcd's quorum keeps its lock, and after its timeout no replica is synchronous.
  const continuesAlone = mayBeCutOff && restoresEtcd && !votes && !blocks;
  // Whichever replicas the primary has chosen to confirm its writes, one is left if it loses no more than their number.
  const hasCandidate =
    (lost <= confirmations && !continuesAlone) || (promoteAsync && !exceedsLagLimit(application));
  const isUncertain = !votes && (restoresEtcd || (isSynchronous && lost > confirmations));
  const failsOver =
    application.election !== "none" && hasCandidate && !(design.promotesByHand && isUncertain);
  return { lacks: keepsHome || failsOver ? undefined : "primary", writes };
}

/** What is left of a store without its primary cluster. `blocks` is set if its writes wait for a replica without a limit. */
export function lossOfCluster({ mode, standbyReplicas }: Following, blocks: boolean): StoreLoss {
  if (mode === "none") return { lacks: "data" };
  return { lacks: "cluster", writes: blocks && standbyReplicas === 1 ? "blocked" : undefined };
}

export function lostReplicas(
  choice: StoreChoice,
  design: Arrangement,
  loss: LostPlace,
  input: DesignInput,
): number {
  return replicasIn(inPrimaryCluster(choice, design, input), loss.centres)[1];
}

/** Where the manifests place a store, it is assumed to spread over the cluster's centres. */
function inPrimaryCluster(choice: StoreChoice, design: Arrangement, input: DesignInput): StoreChoice {
  return { ...choice, centres: choice.centres ?? primaryCluster(design, input) };
}

/** Whether the store has one pod, which can run anywhere. Only a backup brings its data back. */
export function isSingle({ centres, replicas }: StoreChoice): boolean {
  return centres === undefined && replicas < 2;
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

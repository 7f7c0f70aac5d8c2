/** Reads what matters to a capacity plan from the outcome of one loss, or of the runs without a loss. */
import { CAUSES, type ConditionRow } from "../base/metrics/conditions.js";
import { METRICS } from "../base/metrics/metric-table.js";
import type { PodRow, Replication } from "../base/metrics/replication.js";
import { parseNamespacedName, qualifiedName } from "../base/metrics/subject.js";
import { namePattern } from "../base/name-pattern.js";
import { counted } from "../base/text-table.js";
import { groupedBy, sortTexts } from "../base/units/lists.js";
import type { Model } from "../cluster/model/model.js";
import type { Verdict } from "../experiments/runner/objectives.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";
import { recoveryTable } from "../outages/recovery-table.js";
import type { Outage } from "../outages/survivals.js";
import { trialFactsOf } from "../outages/trial-facts.js";
import type { FailureOutcome, Shortfall } from "../outages/types.js";
import type { Layout } from "../snapshot/pools/gathering.js";
import type { EvaluatedRuns } from "./adaptive-runs.js";
import { blockingWebhook } from "./blocking-webhook.js";
import { objectivesText, webhookText } from "./detail-text.js";
import { bindingOfRuns } from "./pending.js";
import { objectiveKey, type SetAside } from "./set-aside.js";

/** A harm that today's nodes may have too. `key` identifies it in the runs of other nodes. */
export type Harm = { readonly key: string; readonly replication: number } & (
  | Outage
  | ({ readonly kind: "objective"; readonly detail: string } & SetAside)
);

export interface Findings {
  readonly replications: number;
  /** The number of simulation events, as a measure of the time that the runs took. */
  readonly steps: number;
  /** The pods that must run and are Pending at the end, in the first run that has any. */
  readonly left: readonly PodRow[];
  /** The Deployments and ReplicaSets with lost pods for which no replacement was created. */
  readonly stranded: readonly (readonly [workload: string, pods: number])[];
  /** With several clusters: those that have such pods, or else those that are not lost. */
  readonly clusters?: readonly string[];
  /** The clusters that count as lost, because they have no control plane and their users have moved to another. */
  readonly abandoned?: readonly string[];
  /** The run that has the Pending or the stranded pods. */
  readonly replication: number | undefined;
  readonly harms: readonly Harm[];
  /** The results of the objectives that were met. */
  readonly detail: string;
  readonly binding: string | undefined;
  /** Why lost pods are not replaced. */
  readonly cause: string | undefined;
  /** True if no number of nodes would remove `cause`. */
  readonly isHopeless: boolean;
  /** Where the pods are at the end of each run without a loss. */
  readonly layouts: readonly Layout[];
  /** The same for layouts that differ only in the names of pods and of the nodes of one pool and rack. */
  readonly arrangement: string;
}

export interface PodRules {
  /** The `namespace/name` of the workloads whose pods must not stay Pending. */
  readonly mustRun: ReadonlySet<string>;
  readonly allowPending: readonly string[];
}

export function findingsOf({ result, verdicts }: EvaluatedRuns, model: Model, rules: PodRules): Findings {
  const down = result.replications
    .flatMap(({ failures, unfelt = [] }) => [...failures, ...unfelt])
    .flatMap(({ lostClusters = [] }) => lostClusters);
  const abandoned = (model.clusters ?? [])
    .map(({ name }) => name)
    .filter((name) => !down.includes(name) && result.replications.every((run) => isAbandoned(run, name)));
  const lost = [...down, ...abandoned];
  const runs = result.replications.map((run) => withoutClusters(run, lost));
  const [policy = ""] = result.header.policies;
  const outcome = recoveryTable({ ...trialFactsOf(model), runs, verdicts }, policy)?.failures[0];
  // The pods of a Service must run while nothing fails, even if they may wait after a loss.
  const waiting = outcome === undefined ? [] : rules.allowPending.map(namePattern);
  const isLeft = ({ outcome, workload, pod }: PodRow): boolean =>
    outcome === "Pending" &&
    rules.mustRun.has(qualifiedName(workload)) &&
    !waiting.some((one) => one.test(pod));
  // The pods of a lost cluster are never replaced. The Services show whether the other clusters make up for them.
  const shortfalls = lost.length > 0 ? [] : strandedIn(outcome, rules.allowPending);
  const stranded = shortfalls.map(
    ({ of, missingPods, pendingPods }) => [of, missingPods - pendingPods] as const,
  );
  const stranding = runs.find(({ replication }) => replication === outcome?.capacity.replication);
  const failing = runs.find(({ pods }) => pods.some(isLeft)) ?? (stranded.length > 0 ? stranding : undefined);
  const unreplaced = shortfalls.map(({ of }) => of);
  const webhook = stranding && blockingWebhook(stranding, unreplaced, model.objects);
  const lasting = outcome && lastingCause(runs, outcome, shortfalls);
  const layouts = outcome === undefined ? runs.map(layoutOf) : [];
  const left = failing?.pods.filter(isLeft) ?? [];
  const clusters = model.clusters
    ?.map(({ name }) => name)
    .filter((name) =>
      left.length > 0 ? left.some(({ cluster }) => cluster === name) : !lost.includes(name),
    );
  return {
    replications: result.header.replications,
    steps: runs.reduce((sum, { steps }) => sum + steps, 0),
    left,
    ...(clusters && { clusters }),
    ...(abandoned.length > 0 && { abandoned }),
    stranded,
    replication: failing?.replication,
    harms: [...missesIn(verdicts), ...(outcome ? outagesIn(outcome) : [])],
    detail: objectivesText(verdicts.filter(({ met }) => met)),
    binding: bindingOfRuns(runs)[0]?.text,
    cause: lasting ?? (webhook && webhookText(webhook)),
    isHopeless: (lasting ?? webhook?.singleReplica) !== undefined,
    layouts,
    arrangement: layouts.map((layout) => arrangementOf(layout, model)).join(),
  };
}

function isAbandoned({ conditions = [], facts }: Replication, cluster: string): boolean {
  const carriers = facts?.remainingCapacity?.at(-1)?.fits.at(-1)?.clusters ?? [];
  const hasNoLeader = conditions.some((row) => row.cluster === cluster && staysLeaderless(row));
  return hasNoLeader && carriers.length > 0 && !carriers.includes(cluster);
}

function staysLeaderless({ condition, untilUs }: ConditionRow): boolean {
  return condition === "noLeader" && untilUs === null;
}

function withoutClusters(run: Replication, names: readonly string[]): Replication {
  const isKept = ({ cluster = "" }: { readonly cluster?: string }): boolean => !names.includes(cluster);
  return { ...run, pods: run.pods.filter(isKept), conditions: run.conditions?.filter(isKept) ?? [] };
}

/** A loss that does not affect the subject of an objective such as a recovery time gives it no value. */
function isMissed({ met, runs, objective }: Verdict): boolean {
  return !met && (runs > 0 || METRICS.Scenario.find(objective.metric)?.onlyAfterFailure !== true);
}

function missesIn(verdicts: readonly Verdict[]): Harm[] {
  return [...groupedBy(verdicts, ({ objective }) => objectiveKey(objective))].flatMap(([key, own]) => {
    const metBy = own.flatMap(({ met, of, objective }) => (met && of !== objective.of ? of : []));
    return own.filter(isMissed).map(({ objective, of, detail }): Harm => {
      return {
        kind: "objective",
        key: `${key} ${of}`,
        replication: 0,
        detail,
        objective,
        missedBy: [of],
        metBy,
      };
    });
  });
}

function outagesIn({ quorums, stores, rows }: FailureOutcome): Harm[] {
  const harm = (kind: Outage["kind"], of: string, { replication }: { replication: number }): Harm => ({
    kind,
    of,
    key: `${kind} ${of}`,
    replication,
  });
  return [
    ...stores.flatMap(({ store, rpo }) => (rpo?.censored ? harm("data", store, rpo) : [])),
    ...quorums.flatMap(({ of, lostFor }) =>
      lostFor.course === "recovers" ? [] : harm("quorum", of, lostFor),
    ),
    ...rows.flatMap(({ of, rto }) =>
      rto === null || rto.course === "recovers" ? [] : harm("service", of, rto),
    ),
    ...rows.flatMap(({ of, wasDown }) => (wasDown ? harm("down", of, { replication: 0 }) : [])),
  ];
}

/**
 * A lost pod that gets no replacement leaves no Pending pod. That is normal for a StatefulSet, which waits for the node.
 * Nor does any number of nodes free a volume that is attached to the lost one.
 * The `allowPending` patterns match pod names, so they are tested against the workload's name with `-0` appended.
 */
function strandedIn(outcome: FailureOutcome | undefined, allowPending: readonly string[]): Shortfall[] {
  const patterns = allowPending.map(namePattern);
  return (outcome?.capacity.workloads ?? []).filter(({ of, missingPods, pendingPods, cause }) => {
    const controller = workloadKindOfSubject(of)?.controller;
    const mayWait =
      cause === "silentNode" || patterns.some((pattern) => pattern.test(`${qualifiedName(of)}-0`));
    return (
      (controller === "Deployment" || controller === "ReplicaSet") && missingPods > pendingPods && !mayWait
    );
  });
}

/** Says why lost pods are not replaced, if that has nothing to do with the number of nodes or the length of the run. */
function lastingCause(
  runs: readonly Replication[],
  { capacity }: FailureOutcome,
  stranded: readonly Shortfall[],
): string | undefined {
  const leaderless = runs.flatMap(({ conditions = [] }) => conditions).find(staysLeaderless);
  if (leaderless !== undefined) {
    const why = leaderless.cause === null ? "" : ` (${CAUSES[leaderless.cause]})`;
    const cause = `has no leader${why}, so no lost pod is replaced`;
    return leaderless.cluster === undefined
      ? `${leaderless.of} ${cause}`
      : `${leaderless.of} in cluster ${leaderless.cluster} ${cause}, and no other cluster takes over`;
  }
  const tolerated = stranded.find(({ cause }) => cause === "tolerated");
  if (tolerated === undefined || capacity.course !== "untilRepair") return undefined;
  return `${counted(tolerated.missingPods, "pod")} of ${tolerated.of} not replaced: ${CAUSES.tolerated}`;
}

function layoutOf({ pods }: Replication): Layout {
  return pods.flatMap(({ pod, workload, node, endedUs }) =>
    node === "" || endedUs !== null ? [] : { pod: parseNamespacedName(pod).name, workload, node },
  );
}

function arrangementOf(layout: Layout, { topology }: Model): string {
  const podsOn = groupedBy(layout, ({ node }) => node);
  const nodes = topology.nodes.map(({ name, centre, rack, pool }) =>
    [centre, rack, pool, ...sortTexts((podsOn.get(name) ?? []).map(({ workload }) => workload))].join(" "),
  );
  return sortTexts(nodes).join();
}

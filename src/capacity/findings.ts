/** Reads from the runs of one loss what the search needs: which pods lack a node, why, and where the others are. */

import type { Assessment } from "../assessment/assessment.ts";
import type { JudgedHarm } from "../assessment/judgement/harms.ts";
import { judgeLoss } from "../assessment/plan/loss.ts";
import type { TriedLoss } from "../assessment/plan/trials.ts";
import type { PodRow, Replication } from "../base/metrics/replication.ts";
import { parseNamespacedName } from "../base/metrics/subject.ts";
import { sortTexts } from "../base/units/lists.ts";
import type { Model } from "../cluster/model/model.ts";
import { scaleTargetOf } from "../kube/rules/workload-kinds.ts";
import { abandonedClustersIn, lostClustersIn } from "../outages/lost-clusters.ts";
import type { PodLayout } from "../placement/sampling/placer.ts";
import { harmText } from "../report/phrases/harms.ts";
import { blockingWebhook } from "./blocking-webhook.ts";
import { objectivesText, webhookText } from "./detail-text.ts";
import { bindingOfRuns } from "./pending.ts";

export interface LossFindings extends TriedLoss {
  /** The Deployments and ReplicaSets with lost pods for which no replacement was created. */
  readonly stranded: readonly (readonly [workload: string, pods: number])[];
  /** With several clusters: those that have such pods, or else those that are not lost. */
  readonly clusters?: readonly string[];
  /** The clusters that count as lost, because they have no control plane and their users have moved to another. */
  readonly abandoned?: readonly string[];
  /** The run that has the Pending or the stranded pods. */
  readonly replication: number | undefined;
  /** Set if too little of the load fits, or too late. */
  readonly shortage?: JudgedHarm<"capacity" | "growth"> | undefined;
  /** The results of the objectives that were met. */
  readonly detail: string;
  readonly binding: string | undefined;
  /** Why lost pods are not replaced. */
  readonly cause: string | undefined;
  /** True if no number of nodes would remove `cause`. */
  readonly isHopeless: boolean;
  /** A workload that still gets more requests than it can serve at the end of a run. */
  readonly overloaded: string | undefined;
  /** The most pods that each autoscaled workload has in a run, after the warm-up. */
  readonly replicas: ReadonlyMap<string, number>;
  /** Where the pods are at the end of each run without a loss. */
  readonly layouts: readonly PodLayout[];
}

export function findingsOf(
  assessment: Pick<Assessment<Replication>, "scenario" | "ownRuns" | "policy" | "verdicts">,
): LossFindings {
  const { model } = assessment.scenario.compiled;
  const { header, replications: runs } = assessment.ownRuns;
  const judged = judgeLoss(assessment);
  const abandoned = [...new Set(runs.flatMap(abandonedClustersIn))];
  const layouts = judged.outcomes[0]?.failure === undefined ? runs.map(layoutOf) : [];
  return {
    ...judged,
    replications: header.replications,
    steps: runs.reduce((sum, { steps }) => sum + steps, 0),
    ...missingPods(judged.unmet, runs, model),
    ...(abandoned.length > 0 && { abandoned }),
    shortage: judged.unmet.find((harm) => harm.kind === "capacity" || harm.kind === "growth"),
    detail: objectivesText(assessment.verdicts.filter(({ met }) => met)),
    binding: bindingOfRuns(runs.map((run) => ({ pods: remainingPods(run) })))[0]?.text,
    overloaded: runs
      .flatMap(({ causes }) => causes)
      .find(({ kind, ongoing }) => ongoing && kind === "overloaded")?.object,
    replicas: autoscaledReplicas(runs, model),
    layouts,
    arrangement: layouts.map((layout) => arrangementOf(layout, model)).join(),
  };
}

export function autoscaledReplicas(runs: readonly Replication[], model: Model): Map<string, number> {
  const targets = model.clusters ? [] : (model.autoscaling?.horizontal?.autoscalers ?? []);
  const mostIn = ({ metrics }: Replication, of: string): number =>
    metrics.find((row) => row.metric === "replicasMax" && row.of === of)?.value ?? 0;
  return new Map(
    targets
      .flatMap((autoscaler) => scaleTargetOf(autoscaler) ?? [])
      .map((of) => [of, Math.max(...runs.map((run) => mostIn(run, of)))]),
  );
}

/** Looks up the pods behind the harms, which tell the search where to add nodes. */
export function missingPods(
  harms: readonly JudgedHarm[],
  runs: readonly Replication[],
  model: Model,
): Pick<LossFindings, "left" | "stranded" | "clusters" | "replication" | "cause" | "isHopeless"> {
  const inFirstRun = <One extends JudgedHarm>(some: One[]): One[] =>
    some.filter(({ replication }) => replication === some[0]?.replication);
  const pending = inFirstRun(harms.filter((harm) => harm.kind === "pending"));
  const unreplaced = inFirstRun(harms.filter((harm) => harm.kind === "unreplaced"));
  const [failing, stranding] = [pending, unreplaced].map(([first]) =>
    runs.find(({ replication }) => replication === first?.replication),
  );
  const isLeft = ({ outcome, workload, pod, cluster }: PodRow): boolean =>
    outcome === "Pending" &&
    pending.some(
      (harm) => harm.of === workload && harm.cluster === cluster && (harm.names?.includes(pod) ?? true),
    );
  const left = failing?.pods.filter(isLeft) ?? [];
  const lost = runs.flatMap(lostClustersIn);
  const clusters = model.clusters
    ?.map(({ name }) => name)
    .filter((name) =>
      left.length > 0 ? left.some(({ cluster }) => cluster === name) : !lost.includes(name),
    );
  const webhook =
    stranding &&
    blockingWebhook(
      stranding,
      unreplaced.map(({ of }) => of),
      model.objects,
    );
  // These causes have nothing to do with the number of nodes or the length of the run.
  const lasting =
    harms.find(({ kind }) => kind === "leaderless") ??
    unreplaced.find(({ cause, isLasting }) => cause === "tolerated" && isLasting);
  return {
    left,
    ...(clusters && { clusters }),
    stranded: unreplaced.map(({ of, pods }) => [of, pods]),
    replication: (failing ?? stranding)?.replication,
    cause: lasting ? harmText(lasting) : webhook && webhookText(webhook),
    isHopeless: (lasting ?? webhook?.singleReplica) !== undefined,
  };
}

function remainingPods(run: Replication): PodRow[] {
  const lost = lostClustersIn(run);
  return run.pods.filter(({ cluster = "" }) => !lost.includes(cluster));
}

function layoutOf({ pods }: Replication): PodLayout {
  return pods.flatMap(({ pod, workload, node, endedUs }) =>
    node === "" || endedUs !== null ? [] : { pod: parseNamespacedName(pod).name, workload, node },
  );
}

function arrangementOf(layout: PodLayout, { topology }: Model): string {
  const podsOn = Map.groupBy(layout, ({ node }) => node);
  const nodes = topology.nodes.map(({ name, centre, rack, pool }) =>
    [centre, rack, pool, ...sortTexts((podsOn.get(name) ?? []).map(({ workload }) => workload))].join(" "),
  );
  return sortTexts(nodes).join();
}

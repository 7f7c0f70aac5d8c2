import { isOutage, type JudgedHarm } from "../assessment/judgement/harms.js";
import { fails, type Judgement, judge, type PolicyOutcome } from "../assessment/judgement/judge.js";
import { unmodelledReasons } from "../assessment/judgement/judge-scenario.js";
import { outcomesOf } from "../assessment/judgement/outcomes.js";
import { failsRequirement } from "../assessment/judgement/required-recovery.js";
import { requirementsOf } from "../assessment/judgement/requirements.js";
import { assert, present } from "../base/assert.js";
import { METRICS } from "../base/metrics/metric-table.js";
import type { PodRow, Replication } from "../base/metrics/replication.js";
import { parseNamespacedName } from "../base/metrics/subject.js";
import { unmodelledIn } from "../base/released/problems.js";
import { groupedBy, sortTexts } from "../base/units/lists.js";
import type { Model, ScenarioModel } from "../cluster/model/model.js";
import type { Verdict } from "../experiments/runner/objectives.js";
import { scaleTargetOf } from "../kube/rules/workload-kinds.js";
import { abandonedClustersIn, lostClustersIn } from "../outages/lost-clusters.js";
import type { LastingOutage } from "../outages/survivals.js";
import { type RequiredRecovery, trialFactsOf } from "../outages/trial-facts.js";
import type { PodLayout } from "../placement/sampling/placer.js";
import { harmText } from "../report/phrases/harms.js";
import type { EvaluatedRuns } from "./adaptive-runs.js";
import { blockingWebhook } from "./blocking-webhook.js";
import { objectivesText, webhookText } from "./detail-text.js";
import { bindingOfRuns } from "./pending.js";
import { objectiveKey, type SetAside } from "./set-aside.js";

/** A harm that today's nodes may have too. `key` identifies it in the runs of other nodes. */
export type ExcusableHarm = { readonly key: string; readonly replication: number } & (
  | LastingOutage
  | ({ readonly kind: "objective"; readonly detail: string } & SetAside)
);

export interface LossFindings {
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
  readonly harms: readonly ExcusableHarm[];
  /** Set if too little of the load fits, or too late. */
  readonly shortage?: JudgedHarm<"capacity" | "growth"> | undefined;
  readonly outcomes: readonly PolicyOutcome[];
  readonly recovery: RequiredRecovery | undefined;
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
  /** The same for layouts that differ only in the names of pods and of the nodes of one pool and rack. */
  readonly arrangement: string;
}

/** The model has the plan's requirements. */
export function findingsOf(
  { result, verdicts: all }: Pick<EvaluatedRuns, "result" | "verdicts">,
  scenario: Pick<ScenarioModel, "model" | "unmodelled">,
): LossFindings {
  const { model } = scenario;
  const [runs, facts] = [result.replications, trialFactsOf(model)];
  const policy = present(result.header.policies[0], "a plan has a policy");
  const verdicts = all.map(ofOneLoss);
  const requirements = requirementsOf(
    verdicts.map(({ objective }) => objective),
    facts,
  );
  const outcomes = outcomesOf({ ...facts, runs, verdicts }, policy).map((one) => ({
    ...one,
    verdicts: [...one.verdicts, ...verdicts.filter(({ untested }) => untested)],
    doubts: [...(one.doubts ?? []), ...unmodelledReasons(unmodelledIn(scenario))],
  }));
  assert(outcomes.length > 0, "the runs of the plan's policy have an outcome");
  const unmet = outcomes.flatMap((one) => unmetHarms(judge(one, requirements)));
  const abandoned = [...new Set(runs.flatMap(abandonedClustersIn))];
  const layouts = outcomes[0]?.failure === undefined ? runs.map(layoutOf) : [];
  return {
    replications: result.header.replications,
    steps: runs.reduce((sum, { steps }) => sum + steps, 0),
    ...missingPods(unmet, runs, model),
    ...(abandoned.length > 0 && { abandoned }),
    harms: [
      ...missesIn(all),
      ...unmet
        .filter(isOutage)
        .map(({ kind, of, replication = 0 }) => ({ kind, of, key: `${kind} ${of}`, replication })),
    ],
    shortage: unmet.find((harm) => harm.kind === "capacity" || harm.kind === "growth"),
    outcomes,
    recovery: facts.recovery,
    detail: objectivesText(all.filter(({ met }) => met)),
    binding: bindingOfRuns(runs.map((run) => ({ pods: remainingPods(run) })))[0]?.text,
    overloaded: runs
      .flatMap(({ causes = [] }) => causes)
      .find(({ kind, ongoing }) => ongoing && kind === "overloaded")?.object,
    replicas: autoscaledReplicas(runs, model),
    layouts,
    arrangement: layouts.map((layout) => arrangementOf(layout, model)).join(),
  };
}

export function autoscaledReplicas(runs: readonly Replication[], model: Model): Map<string, number> {
  const targets = model.clusters ? [] : (model.autoscaling?.horizontal?.autoscalers ?? []);
  const mostIn = ({ metrics }: Replication, of: string): number =>
    metrics.find((one) => one.metric === "replicasMax" && one.of === of)?.value ?? 0;
  return new Map(
    targets
      .flatMap((one) => scaleTargetOf(one) ?? [])
      .map((of) => [of, Math.max(...runs.map((run) => mostIn(run, of)))]),
  );
}

export function unmetHarms({ reasons }: Judgement): JudgedHarm[] {
  return reasons.filter(failsRequirement).map(({ harm }) => harm);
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
      (one) => one.of === workload && one.cluster === cluster && (one.names?.includes(pod) ?? true),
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

/** A loss that does not affect the subject of an objective such as a recovery time gives it no value. Another loss may. */
function ofOneLoss(verdict: Verdict): Verdict {
  const isUnaffected =
    verdict.runs === 0 && METRICS.Scenario.find(verdict.objective.metric)?.onlyAfterFailure === true;
  return isUnaffected ? { ...verdict, met: true } : verdict;
}

function missesIn(verdicts: readonly Verdict[]): ExcusableHarm[] {
  const isMissed = (verdict: Verdict): boolean =>
    fails(judge({ verdicts: [ofOneLoss(verdict)] }, { objectives: [verdict.objective] }));
  return [...groupedBy(verdicts, ({ objective }) => objectiveKey(objective))].flatMap(([key, own]) => {
    const metBy = own.flatMap(({ met, of, objective }) => (met && of !== objective.of ? of : []));
    return own.filter(isMissed).map(({ objective, of, detail }): ExcusableHarm => {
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

function layoutOf({ pods }: Replication): PodLayout {
  return pods.flatMap(({ pod, workload, node, endedUs }) =>
    node === "" || endedUs !== null ? [] : { pod: parseNamespacedName(pod).name, workload, node },
  );
}

function arrangementOf(layout: PodLayout, { topology }: Model): string {
  const podsOn = groupedBy(layout, ({ node }) => node);
  const nodes = topology.nodes.map(({ name, centre, rack, pool }) =>
    [centre, rack, pool, ...sortTexts((podsOn.get(name) ?? []).map(({ workload }) => workload))].join(" "),
  );
  return sortTexts(nodes).join();
}

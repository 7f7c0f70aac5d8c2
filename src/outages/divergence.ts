/**
 * Finds the first scheduling decision in which two policies differ, and shows how each of them scored the nodes.
 *
 * Up to that decision both runs have placed the same pods on the same nodes, so it shows the difference between the policies
 * most clearly. A run does not keep the scores of its decisions. Each policy is therefore simulated twice with the same seed:
 * once to list its bindings, and once up to the differing one to read its scores.
 *
 * For example, there are nodes with 4 and 8 CPUs, and pods that request 5 and 2. The first pod fits only the large node.
 * BestFit puts the second beside it, and FirstFit on the small node. The result names the second pod, with `same: 1`.
 */
import { present } from "../base/assert.ts";
import type { Micros } from "../base/units/time.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { PolicyModel, ScenarioModel } from "../cluster/model/model.ts";
import { clustersIn, createRun, type Simulated } from "../cluster/simulate.ts";
import type { PodRecord } from "../cluster/store/records.ts";
import { registryFor } from "../experiments/runner/simulate-cluster.ts";
import type { FilterDiagnosis, ScoreDetail } from "../policies/framework/diagnosis.ts";
import type { registryWith } from "../policies/registry.ts";

export interface NodeScore {
  readonly node: string;
  /** The node's total score: the sum over the score plugins of weight × normalised score. */
  readonly total: number;
  readonly scores: readonly ScoreDetail[];
}

/** What one of the two policies did with the pod on which they first differ. */
export interface DivergenceSide {
  readonly policy: string;
  /** Undefined if the pod was never scheduled. */
  readonly node: string | undefined;
  readonly atUs: Micros | undefined;
  /** The feasible nodes, best first. Ties are in node order. */
  readonly nodes: readonly NodeScore[];
  /** The infeasible nodes, each with the plugin that rejected it. */
  readonly refused: Readonly<Record<string, string>>;
}

export interface Divergence {
  /** `namespace/name` */
  readonly pod: string;
  /** The number of identical decisions before this one. */
  readonly same: number;
  readonly sides: readonly [DivergenceSide, DivergenceSide];
}

/** Simulates one replication under the first two policies. Returns undefined if they never differ. */
export async function firstDivergence(
  scenario: ScenarioModel,
  replication: number,
): Promise<Divergence | undefined> {
  const runs = await Promise.all(
    scenario.policies
      .slice(0, 2)
      .map(async (policy) => new PolicyRun(scenario, policy, replication, await registryFor(policy))),
  );
  const firstRun = present(runs[0], "two policies");
  const secondRun = present(runs[1], "two policies");
  const firstBindings = firstRun.bindings();
  const secondBindings = secondRun.bindings();
  const equalCount = commonPrefixLength(firstBindings, secondBindings);
  // One list can be a prefix of the other, if a policy leaves a pod Pending.
  const differing = firstBindings[equalCount] ?? secondBindings[equalCount];
  if (differing === undefined) return undefined;
  return {
    pod: differing.pod,
    same: equalCount,
    sides: [
      sideOf(firstRun, differing, firstBindings.slice(equalCount)),
      sideOf(secondRun, differing, secondBindings.slice(equalCount)),
    ],
  };
}

function commonPrefixLength(first: readonly PodBinding[], second: readonly PodBinding[]): number {
  const index = first.findIndex(({ pod, node }, at) => pod !== second[at]?.pod || node !== second[at]?.node);
  return index < 0 ? first.length : index;
}

/** `laterBindings` are those of the run from the first difference on. The run can bind other pods first, or never bind this one. */
function sideOf(run: PolicyRun, differing: PodBinding, laterBindings: readonly PodBinding[]): DivergenceSide {
  const binding = laterBindings.find(
    ({ pod, cluster }) => pod === differing.pod && cluster === differing.cluster,
  );
  const { node, atUs } = binding ?? {};
  return { policy: run.policy.name, node, atUs, ...run.diagnose(differing, atUs) };
}

interface PodBinding {
  readonly pod: string;
  /** The index of its cluster. Pods of different clusters can have the same name. */
  readonly cluster: number;
  readonly node: string;
  readonly atUs: Micros;
}

/** One replication under one policy. Each method simulates it again from the start. */
class PolicyRun {
  readonly policy: PolicyModel;
  readonly #newRun: () => Simulated;

  constructor(
    { model }: ScenarioModel,
    policy: PolicyModel,
    replication: number,
    registry: ReturnType<typeof registryWith>,
  ) {
    this.policy = policy;
    this.#newRun = () => createRun(model, policy, replication, {}, registry);
  }

  /** Returns the bindings in the order in which the scheduler made them. */
  bindings(): PodBinding[] {
    const bindings: PodBinding[] = [];
    const run = this.#newRun();
    for (const [index, cluster] of clustersIn(run).entries()) {
      cluster.scheduler.onPlaced = (pod, node) => {
        bindings.push({
          pod: podNameOf(pod),
          cluster: index,
          node: nodeNameOf(cluster, node),
          atUs: run.sim.now,
        });
      };
    }
    run.start();
    run.run();
    return bindings;
  }

  /**
   * Returns the nodes' scores and filter rejections from the last attempt to schedule the pod `wanted`. The
   * run is simulated up to `untilUs`, or to its end if that is undefined.
   */
  diagnose(wanted: PodBinding, untilUs: Micros | undefined): Pick<DivergenceSide, "nodes" | "refused"> {
    const run = this.#newRun();
    const cluster = present(clustersIn(run)[wanted.cluster], "the pod's cluster is simulated");
    let lastAttempt: FilterDiagnosis | undefined;
    cluster.scheduler.onAttempt = (pod, diagnose) => {
      if (podNameOf(pod) === wanted.pod) lastAttempt = diagnose();
    };
    run.start();
    if (untilUs === undefined) run.run();
    else run.sim.run(untilUs);
    const nodes: NodeScore[] = [];
    const refused: Record<string, string> = {};
    for (const answer of lastAttempt?.nodes ?? []) {
      const node = nodeNameOf(cluster, answer.node);
      if (answer.kind === "rejected") refused[node] = answer.rejection.plugin;
      else nodes.push({ node, total: answer.total, scores: answer.scores });
    }
    return { nodes: nodes.sort((a, b) => b.total - a.total), refused };
  }
}

function nodeNameOf({ core }: Cluster, node: number): string {
  return present(core.model.topology.nodes[node], "a placement is on a node").name;
}

function podNameOf({ namespace, name }: PodRecord): string {
  return `${namespace}/${name}`;
}

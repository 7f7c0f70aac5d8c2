/**
 * Finds the first scheduling decision in which two policies differ, and shows how each of them scored the
 * nodes.
 */
import { present } from "../base/assert.js";
import type { Micros } from "../base/units/time.js";
import type { Cluster } from "../cluster/cluster.js";
import type { PolicyModel, ScenarioModel } from "../cluster/model/model.js";
import { clustersIn, createRun, type Simulated } from "../cluster/simulate.js";
import type { PodRecord } from "../cluster/store/records.js";
import { registryFor } from "../experiments/runner/simulate-cluster.js";
import type { FilterDiagnosis, ScoreDetail } from "../policies/framework/diagnosis.js";
import type { registryWith } from "../policies/registry.js";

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
  const policies = scenario.policies.slice(0, 2);
  const runs = await Promise.all(
    policies.map(async (policy) => new PolicyRun(scenario, policy, replication, await registryFor(policy))),
  );
  const [first, second] = [present(runs[0], "two policies"), present(runs[1], "two policies")];
  const [before, after] = [first.placements(), second.placements()];
  const differs = (index: number): boolean =>
    before[index]?.pod !== after[index]?.pod || before[index]?.node !== after[index]?.node;
  let same = 0;
  while (same < Math.max(before.length, after.length) && !differs(same)) same++;
  const differing = before[same] ?? after[same];
  if (differing === undefined) return undefined;
  const { pod, cluster } = differing;
  const sideOf = (run: PolicyRun, placements: readonly PodBinding[]): DivergenceSide => {
    const own = placements.findIndex(
      (one, index) => index >= same && one.pod === pod && one.cluster === cluster,
    );
    const { node, atUs } = placements[own] ?? {};
    return { policy: run.policy.name, node, atUs, ...run.diagnose(differing, atUs) };
  };
  return { pod, same, sides: [sideOf(first, before), sideOf(second, after)] };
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

  /** Returns the placements in the order in which the scheduler made them. */
  placements(): PodBinding[] {
    const placements: PodBinding[] = [];
    const run = this.#newRun();
    for (const [index, cluster] of clustersIn(run).entries()) {
      cluster.scheduler.onPlaced = (pod, node) => {
        placements.push({ pod: keyOf(pod), cluster: index, node: nameOf(cluster, node), atUs: run.sim.now });
      };
    }
    run.start();
    run.run();
    return placements;
  }

  /**
   * Returns the nodes' scores and filter rejections from the last attempt to schedule the pod `wanted`. The
   * run is simulated up to `untilUs`, or to its end if that is undefined.
   */
  diagnose(wanted: PodBinding, untilUs: Micros | undefined): Pick<DivergenceSide, "nodes" | "refused"> {
    const run = this.#newRun();
    const cluster = present(clustersIn(run)[wanted.cluster], "the pod's cluster is simulated");
    let seen: FilterDiagnosis | undefined;
    cluster.scheduler.onAttempt = (pod, diagnose) => {
      if (keyOf(pod) === wanted.pod) seen = diagnose();
    };
    run.start();
    if (untilUs === undefined) run.run();
    else run.sim.run(untilUs);
    const nodes: NodeScore[] = [];
    const refused: Record<string, string> = {};
    for (const answer of seen?.nodes ?? []) {
      const node = nameOf(cluster, answer.node);
      if (answer.kind === "rejected") refused[node] = answer.rejection.plugin;
      else nodes.push({ node, total: answer.total, scores: answer.scores });
    }
    return { nodes: nodes.sort((a, b) => b.total - a.total), refused };
  }
}

function nameOf({ core }: Cluster, node: number): string {
  return present(core.model.topology.nodes[node], "a placement is on a node").name;
}

function keyOf({ namespace, name }: PodRecord): string {
  return `${namespace}/${name}`;
}

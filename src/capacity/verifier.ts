/** Decides by simulation whether one set of node counts is enough. */

import type { Reason } from "../assessment/judgement/reasons.js";
import { mustRecover, untriedRecoveries } from "../assessment/judgement/required-recovery.js";
import { assert } from "../base/assert.js";
import { qualifiedName } from "../base/metrics/subject.js";
import { counted } from "../base/text-table.js";
import type { Model } from "../cluster/model/model.js";
import type { KnownOutage, LastingOutage } from "../outages/survivals.js";
import type { Counts } from "../placement/pools/counts.js";
import { type Gathering, gatheringOf } from "../placement/pools/gathering.js";
import type { PendingPod } from "../placement/pools/pending-pods.js";
import type { FitResult } from "../placement/pools/plan-cluster.js";
import { harmText, outagesText } from "../report/phrases/harms.js";
import type { RequirementsInput } from "../scenario/schema/requirements.js";
import { ampleCounts, PlanBaseline } from "./baseline.js";
import { bottlenecksOf, type ReplicaBottleneck } from "./bottlenecks.js";
import { gatheringText, lossText, objectivesText, strandedText } from "./detail-text.js";
import { distinctDoubts, doubtsOf } from "./doubts.js";
import type { ExcusableHarm, LossFindings } from "./findings.js";
import { type LossCase, LossSimulator, type SimulatorSetup, type TriedNodes } from "./loss-simulator.js";
import type { Planner } from "./plan.js";
import { anyOutageUnder, distinct, type Excused } from "./plan-requirements.js";
import { afterAutoscaling, type ReplicasByWorkload, withReplicas } from "./scaling.js";
import { objectiveName, type SetAside } from "./set-aside.js";

/** The result of simulating one set of node counts, with one power failure or with none. */
export interface Proof {
  readonly counts: Counts;
  readonly lost: string | undefined;
  /** The number of equivalent nodes or racks for which `lost` stands, if there are several. */
  readonly standsFor?: number;
  readonly met: boolean;
  /**
   * The value of `met` that the plan expects: true for the recommended node counts, and false for a check
   * with one node fewer.
   */
  readonly expected: boolean;
  readonly replications: number;
  readonly detail: string;
  readonly left: readonly PendingPod[];
  /** The scheduling constraint that keeps the most pods Pending in the failing runs, as text. */
  readonly binding?: string;
  /** The command that repeats a failing replication. */
  readonly replay?: string;
  /**
   * Set for a check with one node fewer than the recommended counts. It names the pool from which the node
   * was removed.
   */
  readonly pool?: string;
  /** The cause of the failure, if no number of nodes would fix it. */
  readonly hopeless?: string;
  /** The objectives that were missed although every pod was running at the end, as `metric` or `metric of subject`. */
  readonly missed?: readonly string[];
  /** What does not recover, although it does on today's nodes. */
  readonly outages?: readonly LastingOutage[];
  readonly gathering?: Gathering;
  /** The `namespace/name` of the workloads that lack nodes, as far as they are known. */
  readonly workloads?: readonly string[];
  /** With several clusters: those in which more nodes could help. */
  readonly clusters?: readonly string[];
  /** See {@link LossFindings.abandoned}. */
  readonly abandoned?: readonly string[];
  /** Set if the run repeats an order of the pods in which placement has failed. */
  readonly placed?: FitResult;
}

export interface Verification {
  /** Those of the scenario's own seed. If the counts are not enough, the last one says why. */
  readonly proofs: readonly Proof[];
  /** The number of other seeds with which everything was simulated again. */
  readonly otherSeeds: number;
  readonly setAside: readonly SetAside[];
  readonly outagesAsToday: readonly KnownOutage[];
  readonly excused?: readonly Excused[];
  readonly doubts?: readonly Reason[];
  /** The most replicas that each autoscaled workload had in a simulation. */
  readonly scaledTo?: ReplicasByWorkload | undefined;
}

/**
 * Counts that only just suffice can pass by a lucky placement, so they are tried again with other seeds. That goes on
 * for `ROUNDS_MAX` runs, within a budget of simulation events. The losses are repeated for each new placement.
 */
const [ROUNDS_MAX, OTHER_STEPS_MAX] = [24, 750_000];

const SURVIVAL_OF = {
  node: "anyNode",
  rack: "anyRack",
  centre: "anyCentre",
  site: "anySite",
  cluster: "anyCluster",
} as const;

export class Verifier {
  readonly simulator: LossSimulator;
  readonly #planner: Planner;
  readonly #baseline: PlanBaseline;
  readonly #effort: number;
  readonly #input: SimulatorSetup;
  /** Those of the user's file. Under their failures, today's outages are no excuse. */
  readonly #required: RequirementsInput | undefined;

  /** `accepted` is the memory of {@link PlanBaseline}. `effort` scales the budget for other seeds. */
  constructor(planner: Planner, input: SimulatorSetup, accepted?: Set<string>, effort = 1) {
    this.#planner = planner;
    this.#effort = effort;
    this.#input = input;
    this.#required = input.opened.parsed.scenario.spec.requirements;
    const { podCount, cluster } = planner;
    this.simulator = new LossSimulator({ ...input, podCount, cluster });
    this.#baseline = new PlanBaseline(this.simulator, planner.task, accepted);
  }

  /**
   * It stops at the first case that fails. The loss named `first` is tried before the others. With `isQuick`, only the
   * scenario's own seed is used.
   */
  async verify(counts: Counts, first?: string, isQuick = false): Promise<Verification> {
    const proofs: Proof[] = [];
    const setAside: SetAside[] = [];
    const outages = new Map<string, KnownOutage>();
    const excused: Excused[] = [];
    const confirming: LossFindings[] = [];
    const result = (otherSeeds: number, failed?: Proof): Verification => ({
      proofs: failed ? [...proofs, failed] : proofs,
      otherSeeds,
      setAside,
      outagesAsToday: [...outages.values()],
      ...(excused.length > 0 && { excused: distinct(excused) }),
      ...(failed === undefined && this.#doubts(confirming)),
    });
    const arrangements = new Set<string>();
    const seeds = await this.#affordableSeeds(counts);
    for (let seed = 0; seed <= (isQuick ? 0 : seeds); seed++) {
      const alive = { counts, seed, loss: undefined };
      const { arrangement } = await this.simulator.findings(alive);
      const cases = arrangements.has(arrangement) ? [alive] : await this.#cases(alive, first);
      arrangements.add(arrangement);
      for (const one of cases) {
        const findings = await this.simulator.findings(one);
        const fresh: ExcusableHarm[] = [];
        const under = one.loss && SURVIVAL_OF[one.loss.scope];
        const isRequired = findings.outcomes.some((outcome) => mustRecover(outcome, this.#required));
        for (const harm of findings.harms) {
          const mayExcuse = !lacksPods(findings) && (harm.kind === "objective" || !isRequired);
          if (!mayExcuse || !(await this.#baseline.accepts(harm, one, seeds))) fresh.push(harm);
          else if (harm.kind === "objective") setAside.push(harm);
          else {
            if (!outages.has(harm.key)) outages.set(harm.key, { ...outageOf(harm), lost: one.loss?.name });
            excused.push({ ...outageOf(harm), ...(under && { under }) });
          }
        }
        if (under && one.loss?.isSample) excused.push(...anyOutageUnder(under));
        if (lacksPods(findings) || fresh.length > 0)
          return result(seed, await this.#failure(one, findings, fresh));
        confirming.push(findings);
        if (seed === 0) proofs.push(passed(one, findings));
      }
    }
    assert(proofs.length > 0, "counts that pass were simulated");
    if (isQuick) return result(0);
    const seen = confirming.flatMap(({ replicas }) => [...replicas]).sort((a, b) => a[1] - b[1]);
    const scaledTo = Object.fromEntries(seen);
    const failed = (await this.#gathered(counts, seeds)) ?? this.#unplaced(scaledTo, counts);
    return { ...result(seeds, failed), ...(seen.length > 0 && { scaledTo }) };
  }

  /** Simulates the order in which placement has rejected the counts. Returns undefined unless the run fails too. */
  async witness(counts: Counts, placed: FitResult): Promise<Proof | undefined> {
    const { cluster } = this.#planner;
    const lost = placed.duringDrain?.lost ?? placed.lost;
    const shortage = cluster.parts[0] === cluster ? cluster.shortage(counts, lost) : undefined;
    if (shortage === undefined || shortage.loss?.name !== lost) return undefined;
    const run = await this.simulator.repeat(counts, shortage);
    if (run === undefined) return undefined;
    const left = run.findings.left.map(({ pod, message, reasons }) => ({ pod, message, reasons }));
    return {
      ...passed({ counts, seed: 0, loss: undefined }, run.findings),
      lost,
      met: false,
      expected: false,
      detail: `${counted(left.length, "pod")} still Pending at the end`,
      left,
      ...(run.findings.binding !== undefined && { binding: run.findings.binding }),
      ...(run.replay !== undefined && { replay: run.replay }),
      placed: { ...placed, left },
    };
  }

  /** Says which workloads need more replicas, if that and not a lack of nodes is why the proof failed. */
  async bottlenecks({ counts, lost }: Proof): Promise<ReplicaBottleneck[]> {
    const { model, resize } = this.#input;
    const accepted = new Set<string>();
    return bottlenecksOf(resize(model), async (replicas, nodesFactor) => {
      const raised = (one: Model): Model => ({
        ...one,
        ...(one.clusters && { clusters: one.clusters.map((own) => ({ ...own, model: raised(own.model) })) }),
        objects: withReplicas(one.objects, replicas),
      });
      const input = { ...this.#input, resize: (one: Model) => raised(resize(one)), isSideQuestion: true };
      const verifier = new Verifier(this.#planner, input, accepted);
      const { proofs } = await verifier.verify(
        ampleCounts(this.#planner.task, counts, nodesFactor),
        lost,
        true,
      );
      return proofs.every(({ met }) => met);
    });
  }

  /** The search has placed only the planned pods, so those that autoscalers added may have fitted by a lucky order. */
  #unplaced(scaledTo: ReplicasByWorkload, counts: Counts): Proof | undefined {
    const scaled = afterAutoscaling(this.#planner.cluster, scaledTo);
    if (scaled === this.#planner.cluster) return undefined;
    const { lost, duringDrain, left } = scaled.answer(counts);
    if (left.length === 0) return undefined;
    const detail = `${counted(left.length, "pod")} Pending in another order of the pods`;
    return {
      counts,
      lost: duringDrain?.lost ?? lost,
      met: false,
      expected: true,
      replications: 0,
      detail,
      left,
    };
  }

  #doubts(all: readonly LossFindings[]): Pick<Verification, "doubts"> {
    const own = this.#required?.recoverFrom;
    const recovery = all[0]?.recovery;
    const { survive } = this.#planner.cluster;
    const outcomes = all.flatMap((one) => one.outcomes);
    const doubts = distinctDoubts([
      ...doubtsOf(outcomes, recovery && { ...recovery, recoverFrom: own && distinct([...own, ...survive]) }),
      // The topology can lack a kind of place that the plan must survive, such as racks.
      ...untriedRecoveries(outcomes, survive),
    ]);
    return doubts.length > 0 ? { doubts } : {};
  }

  async #cases(candidate: TriedNodes, first: string | undefined): Promise<LossCase[]> {
    const losses = await this.simulator.losses(candidate);
    const ordered = [
      ...losses.filter(({ name }) => name === first),
      undefined,
      ...losses.filter(({ name }) => name !== first),
    ];
    return ordered.map((loss) => ({ ...candidate, loss }));
  }

  async #affordableSeeds(counts: Counts): Promise<number> {
    const { steps, replications } = await this.simulator.findings({ counts, seed: 0, loss: undefined });
    const losses = await this.simulator.losses({ counts, seed: 0 });
    const runs = losses.reduce((sum, { rounds }) => sum + rounds, replications);
    const affordable = (this.#effort * OTHER_STEPS_MAX * replications) / (Math.max(1, steps) * runs);
    return Math.floor(Math.max(0, Math.min(ROUNDS_MAX / replications - 1, affordable)));
  }

  /** In a run, the pods start in another order than in a placement, which can leave the last replicas little choice. */
  async #gathered(counts: Counts, seeds: number): Promise<Proof | undefined> {
    const { cluster, task } = this.#planner;
    if (cluster.today.length === 0) return undefined;
    const exposuresOf = async (candidate: Omit<TriedNodes, "seed">) => {
      const samples = [];
      for (let seed = 0; seed <= seeds; seed++) {
        const { layouts } = await this.simulator.findings({ ...candidate, seed, loss: undefined });
        samples.push(...layouts.map((layout) => ({ layout })));
      }
      return cluster.exposures(candidate.counts, samples);
    };
    const planned = await exposuresOf({ counts });
    const gathering =
      gatheringOf(cluster.today, planned) &&
      gatheringOf(await exposuresOf({ counts: task.now, isToday: true }), planned);
    if (gathering === undefined) return undefined;
    const one = { counts, seed: 0, loss: undefined };
    return {
      ...passed(one, await this.simulator.findings(one)),
      met: false,
      detail: gatheringText(gathering),
      gathering,
      workloads: gathering.workloads.map(qualifiedName),
    };
  }

  async #failure(one: LossCase, findings: LossFindings, harms: readonly ExcusableHarm[]): Promise<Proof> {
    const { left, stranded, cause, binding, isHopeless, clusters, shortage } = findings;
    const missed = harms.filter((harm) => harm.kind === "objective");
    const outages = lacksPods(findings)
      ? []
      : harms.flatMap((harm) => (harm.kind === "objective" ? [] : outageOf(harm)));
    const details = [
      missed.length > 0 && objectivesText(missed),
      missed.length === 0 && left.length > 0 && `${counted(left.length, "pod")} still Pending at the end`,
      outages.length > 0 && outagesText(outages),
      cause,
      left.length === 0 && findings.overloaded && `${qualifiedName(findings.overloaded)} is overloaded`,
      shortage && harmText(shortage),
      stranded.length > 0 && strandedText(stranded),
    ];
    const replication = findings.replication ?? harms.at(-1)?.replication ?? 0;
    const replay = this.#input.isSideQuestion ? undefined : await this.simulator.save(one, replication);
    const subjects = [...left.map(({ workload }) => workload), ...outages.map(({ of }) => of)];
    return {
      ...passed(one, findings),
      met: false,
      detail: details.filter(Boolean).join("; "),
      left: left.map(({ pod, message, reasons }) => ({ pod, message, reasons })),
      workloads: [...new Set(subjects.map(qualifiedName))],
      ...(clusters && { clusters }),
      ...(binding !== undefined && { binding }),
      ...(isHopeless &&
        one.loss && { hopeless: `with ${lossText(one.loss.name, this.#planner.task.terms)} lost, ${cause}` }),
      ...(findings.replication === undefined && {
        missed: [...new Set(missed.map(({ objective }) => objectiveName(objective)))],
      }),
      ...(outages.length > 0 && { outages }),
      ...(replay !== undefined && { replay }),
    };
  }
}

function lacksPods({ replication, left, stranded, cause, shortage }: LossFindings): boolean {
  return left.length + stranded.length > 0 || (replication ?? cause ?? shortage) !== undefined;
}

function outageOf({ kind, of }: LastingOutage): LastingOutage {
  return { kind, of };
}

function passed({ counts, loss }: LossCase, { replications, detail, abandoned }: LossFindings): Proof {
  const standsFor = loss?.failure.standsFor;
  const lost = loss?.name;
  return {
    counts,
    lost,
    ...(standsFor && { standsFor }),
    ...(abandoned && { abandoned }),
    met: true,
    expected: true,
    replications,
    detail,
    left: [],
  };
}

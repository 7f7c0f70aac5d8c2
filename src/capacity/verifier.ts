/**
 * Checks one set of node counts, and records the result as the proofs that plan.json lists.
 *
 * Whether the counts survive their losses is decided in assessment/plan/confirm.ts. This module adds the checks by placement
 * that need the runs' results, and says for a failed case what the search should add.
 */

import { calleeOutagesField } from "../assessment/judgement/long-outages.ts";
import type { Reason } from "../assessment/judgement/reasons.ts";
import { confirmCounts, type JudgedCase } from "../assessment/plan/confirm.ts";
import { ampleCounts, HarmExcuses } from "../assessment/plan/excuses.ts";
import type { SetAside } from "../assessment/plan/loss.ts";
import { calleeOutagesOfTrials, reasonsAgainstCounts } from "../assessment/plan/reasons.ts";
import type { LossCase, TriedNodes } from "../assessment/plan/trials.ts";
import { qualifiedName } from "../base/metrics/subject.ts";
import { counted } from "../base/text-table.ts";
import type { Model } from "../cluster/model/model.ts";
import type { KnownOutage, LastingOutage } from "../outages/survivals.ts";
import type { CalleeOutage } from "../outages/types.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { type Gathering, gatheringOf } from "../placement/pools/gathering.ts";
import type { PendingPod } from "../placement/pools/pending-pods.ts";
import type { FitResult } from "../placement/pools/plan-cluster.ts";
import { harmText, outagesText } from "../report/phrases/harms.ts";
import type { RequirementsInput } from "../scenario/schema/requirements.ts";
import { bottlenecksOf, type ReplicaBottleneck } from "./bottlenecks.ts";
import { gatheringText, lossText, objectivesText, strandedText } from "./detail-text.ts";
import type { LossFindings } from "./findings.ts";
import { LossSimulator, type SimulatorSetup } from "./loss-simulator.ts";
import type { Planner } from "./plan.ts";
import { anyOutageUnder, distinct, type Excused } from "./plan-requirements.ts";
import { afterAutoscaling, type ReplicasByWorkload, withReplicas } from "./scaling.ts";
import { objectiveName } from "./set-aside.ts";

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
  readonly reasons?: readonly Reason[];
  readonly calleeOutages?: readonly CalleeOutage[];
  /** The most replicas that each autoscaled workload had in a simulation. */
  readonly scaledTo?: ReplicasByWorkload | undefined;
}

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
  readonly #excuses: HarmExcuses;
  readonly #effort: number;
  readonly #input: SimulatorSetup;
  /** Those of the user's file. Under their failures, today's outages are no excuse. */
  readonly #required: RequirementsInput | undefined;

  /** `accepted` is the memory of {@link HarmExcuses}. `effort` scales the budget for other seeds. */
  constructor(planner: Planner, input: SimulatorSetup, accepted?: Set<string>, effort = 1) {
    this.#planner = planner;
    this.#effort = effort;
    this.#input = input;
    this.#required = input.opened.parsed.scenario.spec.requirements;
    const { podCount, cluster } = planner;
    this.simulator = new LossSimulator({ ...input, podCount, cluster });
    this.#excuses = new HarmExcuses(this.simulator, planner.task, accepted);
  }

  /**
   * It stops at the first case that fails. The loss named `first` is tried before the others. With `isQuick`, only the
   * scenario's own seed is used.
   */
  async verify(counts: Counts, first?: string, isQuick = false): Promise<Verification> {
    const rules = { excuses: this.#excuses, required: this.#required, effort: this.#effort };
    const onEstimate = (runsLeft: number): void => this.#input.execution.onEstimate?.("losses", runsLeft);
    const { passed, failed, affordableSeeds } = await confirmCounts(counts, this.simulator, {
      ...rules,
      firstLoss: first,
      isQuick,
      onEstimate,
    }).finally(() => onEstimate(0));
    const proofs = passed
      .filter(({ lossCase }) => lossCase.seed === 0)
      .map(({ lossCase, findings }) => passingProof(lossCase, findings));
    const excuses = excusesIn(failed ? [...passed, failed] : passed);
    if (failed)
      return {
        proofs: [...proofs, await this.#failure(failed)],
        otherSeeds: failed.lossCase.seed,
        ...excuses,
      };

    const findings = passed.map((judged) => judged.findings);
    if (isQuick) return { proofs, otherSeeds: 0, ...excuses, ...this.#warnings(findings) };
    // Sorted by size, so that the largest count of each workload is the one that stays.
    const replicas = findings.flatMap((ofCase) => [...ofCase.replicas]).sort((a, b) => a[1] - b[1]);
    const scaledTo = Object.fromEntries(replicas);
    const misplaced = (await this.#gathered(counts, affordableSeeds)) ?? this.#unplaced(scaledTo, counts);
    return {
      proofs: misplaced ? [...proofs, misplaced] : proofs,
      otherSeeds: affordableSeeds,
      ...excuses,
      ...(misplaced === undefined && this.#warnings(findings)),
      ...(replicas.length > 0 && { scaledTo }),
    };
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
      ...passingProof({ counts, seed: 0, loss: undefined }, run.findings),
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
      const raised = (base: Model): Model => ({
        ...base,
        ...(base.clusters && {
          clusters: base.clusters.map((cluster) => ({ ...cluster, model: raised(cluster.model) })),
        }),
        objects: withReplicas(base.objects, replicas),
      });
      const input = { ...this.#input, resize: (base: Model) => raised(resize(base)), isSideQuestion: true };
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

  #warnings(passed: readonly LossFindings[]): Pick<Verification, "reasons" | "calleeOutages"> {
    const warnings = reasonsAgainstCounts(passed, this.#required, this.#planner.cluster.survive);
    return {
      ...(warnings.length > 0 && { reasons: warnings }),
      ...calleeOutagesField(calleeOutagesOfTrials(passed)),
    };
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
    const intact = { counts, seed: 0, loss: undefined };
    return {
      ...passingProof(intact, await this.simulator.findings(intact)),
      met: false,
      detail: gatheringText(gathering),
      gathering,
      workloads: gathering.workloads.map(qualifiedName),
    };
  }

  async #failure({ lossCase, findings, unexcused: harms }: JudgedCase<LossFindings>): Promise<Proof> {
    const { left, stranded, cause, binding, isHopeless, clusters, shortage } = findings;
    const missed = harms.filter((harm) => harm.kind === "objective");
    const outages = findings.lacksPods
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
    const replay = this.#input.isSideQuestion ? undefined : await this.simulator.save(lossCase, replication);
    const subjects = [...left.map(({ workload }) => workload), ...outages.map(({ of }) => of)];
    return {
      ...passingProof(lossCase, findings),
      met: false,
      detail: details.filter(Boolean).join("; "),
      left: left.map(({ pod, message, reasons }) => ({ pod, message, reasons })),
      workloads: [...new Set(subjects.map(qualifiedName))],
      ...(clusters && { clusters }),
      ...(binding !== undefined && { binding }),
      ...(isHopeless &&
        lossCase.loss && {
          hopeless: `with ${lossText(lossCase.loss.name, this.#planner.task.terms)} lost, ${cause}`,
        }),
      ...(findings.replication === undefined && {
        missed: [...new Set(missed.map(({ objective }) => objectiveName(objective)))],
      }),
      ...(outages.length > 0 && { outages }),
      ...(replay !== undefined && { replay }),
    };
  }
}

/** Sorts the excused harms into the lists of plan.json, and those that `planned.yaml` has to allow. */
function excusesIn(
  cases: readonly JudgedCase<LossFindings>[],
): Pick<Verification, "setAside" | "outagesAsToday" | "excused"> {
  const setAside: SetAside[] = [];
  const outages = new Map<string, KnownOutage>();
  const excused: Excused[] = [];
  for (const { lossCase, excused: harms } of cases) {
    const { loss } = lossCase;
    const under = loss && SURVIVAL_OF[loss.scope];
    for (const harm of harms) {
      if (harm.kind === "objective") {
        setAside.push(harm);
        continue;
      }
      if (!outages.has(harm.key)) outages.set(harm.key, { ...outageOf(harm), lost: loss?.name });
      excused.push({ ...outageOf(harm), ...(under && { under }) });
    }
    // The losses that were left out of a sample may have any outage that today's nodes have.
    if (under && loss.isSample) excused.push(...anyOutageUnder(under));
  }
  return {
    setAside,
    outagesAsToday: [...outages.values()],
    ...(excused.length > 0 && { excused: distinct(excused) }),
  };
}

function outageOf({ kind, of }: LastingOutage): LastingOutage {
  return { kind, of };
}

function passingProof({ counts, loss }: LossCase, { replications, detail, abandoned }: LossFindings): Proof {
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

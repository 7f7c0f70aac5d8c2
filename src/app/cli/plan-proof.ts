/** The proof of a plan: the answer and one node less of each pool, simulated under what may be lost. */

import { dirname, join, posix, relative } from "node:path";
import type { Counts, PlanEstate } from "../../analysis/capacity/estate.js";
import { bindingOfRuns } from "../../analysis/capacity/pending.js";
import type { Answers, PlanTask } from "../../analysis/capacity/plan.js";
import { strandedPods } from "../../analysis/capacity/stranded.js";
import type { Loss } from "../../analysis/capacity/survivals.js";
import { withCounts, withLoss } from "../../analysis/capacity/variant.js";
import { writeFiles } from "../../analysis/input/files.js";
import { type CompiledStudy, compileStudy, type OpenedScenario } from "../../analysis/input/open-scenario.js";
import { CAUSES } from "../../base/metrics/conditions.js";
import type { Replication } from "../../base/metrics/replication.js";
import { namePattern } from "../../base/name-pattern.js";
import { quoted } from "../../base/shell-word.js";
import { counted } from "../../base/text-table.js";
import { writeYaml } from "../../kube/read/yaml.js";
import type { Proof } from "../../report/terminal/plan.js";
import { withDocumentedNames } from "../../scenario/aliases.js";
import { mapPaths } from "../../scenario/paths.js";
import { type Scenario, scenarioSchema } from "../../scenario/schema/scenario.js";
import { poolOf, type StudyOptions } from "./options.js";
import { runUntilDecided } from "./plan-runs.js";
import { reportFailures } from "./run-study.js";
import type { Terminal } from "./terminal.js";

/** Simulations after which a plan is left as it is. */
const PLAYED_MAX = 60;

export interface Settled {
  /** undefined: simulation refuses what placement took. */
  readonly counts: Counts | undefined;
  readonly proofs: readonly Proof[];
  /** Every pool with one node less was seen to fail. */
  readonly settled: boolean;
  /** The loss that no number of nodes outlives, and why. */
  readonly hopeless?: string;
}

export interface Around {
  readonly estate: PlanEstate;
  readonly answers: Answers;
  readonly prover: Prover;
  readonly task: PlanTask;
}

/**
 * Plays the answer under every loss, then one node less of each pool: what goes well with less becomes the answer, until
 * nothing does.
 */
export async function settle(answer: Counts, { estate, answers, prover, task }: Around): Promise<Settled> {
  const { now, pools } = task;
  let counts: Counts = { ...now, ...answer };
  let proofs = await underAll(counts, estate, prover);
  const broken = proofs.find(({ met }) => !met);
  if (broken !== undefined) {
    answers.correct(counts, { fits: false, lost: broken.lost, left: broken.left });
    const { hopeless } = broken;
    const settled = hopeless !== undefined;
    return { counts: undefined, proofs, settled, ...(hopeless === undefined ? {} : { hopeless }) };
  }
  const failing = new Map<string, Proof>();
  for (let index = 0; index < pools.length && prover.played < PLAYED_MAX; ) {
    const { name = "", min = 0 } = pools[index] ?? {};
    const count = counts[name] ?? 0;
    const tied = task.ratios.some((ratio) => Object.hasOwn(ratio, name));
    if (count <= min || tied || failing.has(name)) {
      index++;
      continue;
    }
    const fewer = { ...counts, [name]: count - 1 };
    const { lost } = answers.of(fewer);
    const others = await underAll(fewer, estate, prover, lost);
    const miss = others.find(({ met }) => !met);
    if (miss === undefined) {
      counts = fewer;
      proofs = others;
      // With less of this one, the others are to be tried again.
      failing.clear();
      index = 0;
    } else {
      failing.set(name, { ...miss, expected: false, pool: name });
      index++;
    }
  }
  return { counts, proofs: [...proofs, ...failing.values()], settled: prover.played < PLAYED_MAX };
}

/** Without a loss and under each, up to the first that is too much; `first` before the others. */
async function underAll(
  counts: Counts,
  estate: PlanEstate,
  prover: Prover,
  first?: string,
): Promise<Proof[]> {
  const losses = worthPlaying(estate.losses(counts));
  const likely = (loss: Loss): boolean => first?.startsWith(loss.name) === true;
  const ordered: (Loss | undefined)[] = [
    ...losses.filter(likely),
    undefined,
    ...losses.filter((loss) => !likely(loss)),
  ];
  const proofs: Proof[] = [];
  for (const loss of ordered) {
    const proof = await prover.play(counts, loss);
    proofs.push(proof);
    if (!proof.met) break;
  }
  return proofs;
}

/** Of many single nodes a few stand for all: placement has tried each. */
const [NODES_ALL, NODES_PLAYED] = [12, 3];

function worthPlaying(losses: readonly Loss[]): Loss[] {
  const nodes = losses.filter(({ scope }) => scope === "node");
  return [
    ...losses.filter(({ scope }) => scope !== "node"),
    ...nodes.slice(0, nodes.length <= NODES_ALL ? NODES_ALL : NODES_PLAYED),
  ];
}

/** Simulates variants of the scenario and keeps those that fail as scenarios of their own. */
export class Prover {
  readonly #opened: OpenedScenario<StudyOptions>;
  readonly #base: CompiledStudy;
  readonly #folder: string;
  readonly #signal: AbortSignal;
  readonly #terminal: Terminal;
  readonly #until: number | undefined;
  readonly #known = new Map<string, Proof>();

  /** Simulations so far. */
  get played(): number {
    return this.#known.size;
  }

  constructor(
    opened: OpenedScenario<StudyOptions>,
    base: CompiledStudy,
    folder: string,
    signal: AbortSignal,
    terminal: Terminal,
    until: number | undefined,
  ) {
    this.#until = until;
    this.#opened = opened;
    this.#base = base;
    this.#folder = folder;
    this.#signal = signal;
    this.#terminal = terminal;
  }

  async play(counts: Counts, loss: Loss | undefined): Promise<Proof> {
    const key = JSON.stringify([counts, loss?.name]);
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const { scenario } = this.#opened.parsed;
    const variant = withLoss(withCounts(scenario, counts), loss, this.#base.study.model);
    const { horizon, ...options } = this.#opened.options;
    const { study, objectives } = await compileStudy({ ...variantOf(this.#opened, variant), options });
    this.#terminal.status(`simulating ${loss === undefined ? "no loss" : `the loss of ${loss.name}`}`);
    const { result, verdicts } = await runUntilDecided(study, objectives, this.#until, {
      ...poolOf(options),
      signal: this.#signal,
    });
    this.#terminal.status("");
    reportFailures(result.failed, this.#terminal);
    const missed = verdicts.filter(({ met }) => !met);
    // Nothing is pending where nothing is made again: an objective may be met by it.
    const mayWait = waiting(scenario.spec.plan?.mayWait ?? []);
    const forsaken = result.replications.find((run) => strandedPods(run, mayWait).size > 0);
    const stranded = [...(forsaken === undefined ? [] : strandedPods(forsaken, mayWait))];
    const failing =
      result.replications.find(({ pods }) => pods.some(({ outcome }) => outcome === "Pending")) ?? forsaken;
    const left = (failing?.pods ?? []).flatMap(({ pod, outcome, message, reasons }) =>
      outcome === "Pending" ? [{ pod, message, reasons }] : [],
    );
    const [binding] = bindingOfRuns(result.replications);
    const hopeless = loss === undefined ? undefined : hopelessText(result.replications);
    const met = missed.length + stranded.length === 0 && hopeless === undefined && result.complete;
    const proof: Proof = {
      counts,
      lost: loss?.name,
      met,
      expected: true,
      replications: result.study.replications,
      detail: [
        ...(missed.length + stranded.length > 0 || hopeless !== undefined ? missed : verdicts).map(
          ({ detail }) => detail,
        ),
        ...(hopeless === undefined ? [] : [hopeless]),
        ...stranded.map(([workload, count]) => `${counted(count, "lost pod")} of ${workload} never replaced`),
      ].join("; "),
      left,
      ...(binding === undefined || met ? {} : { binding: binding.text }),
      ...(hopeless === undefined ? {} : { hopeless: `with ${loss?.name} lost, ${hopeless}` }),
      ...(met
        ? {}
        : {
            replay: this.#keep(
              promising(
                variant,
                stranded.map(([of]) => of),
              ),
              failing?.replication ?? 0,
            ),
          }),
    };
    this.#known.set(key, proof);
    return proof;
  }

  /** The command that plays the failing replication again, from a scenario that is written for it. */
  #keep(variant: Scenario, replication: number): string {
    const file = join(this.#folder, `counter-example-${this.#known.size + 1}.yaml`);
    const from = dirname(this.#opened.file);
    const moved = (path: string): string =>
      posix.isAbsolute(path) ? path : relative(dirname(file), join(from, path)).replaceAll("\\", "/");
    const { seed } = this.#base.study.model;
    const { plan, ...spec } = mapPaths(scenarioSchema, variant, moved).spec;
    const text = writeYaml(
      withDocumentedNames(
        scenarioSchema,
        { ...variant, spec: { ...spec, seed } },
        this.#base.study.model.terms,
      ),
    );
    writeFiles(this.#folder, [{ path: relative(this.#folder, file), text }]);
    const policy = this.#opened.policies[0]?.argument ?? "default";
    const words = ["npx", "seatrial", "run", file, "--policy", policy, "--replication", String(replication)];
    return words.map(quoted).join(" ");
  }
}

/** Whether a workload's pods may wait: patterns are of pods, whose names begin with their workload's. */
function waiting(mayWait: readonly string[]): (workload: string) => boolean {
  const patterns = mayWait.map(namePattern);
  return (workload) =>
    patterns.some((pattern) => pattern.test(`${workload.slice(workload.indexOf("/") + 1)}-0`));
}

/** Why nothing that is lost is made again, where that has nothing to do with the number of nodes. */
function hopelessText(runs: readonly Replication[]): string | undefined {
  const rows = runs.flatMap(({ conditions = [] }) => conditions);
  const leaderless = rows.find(({ condition, untilUs }) => condition === "noLeader" && untilUs === null);
  if (leaderless !== undefined) {
    const why = leaderless.cause === null ? "" : ` (${CAUSES[leaderless.cause]})`;
    return `${leaderless.of} has no leader any more${why}: nothing that is lost is replaced`;
  }
  const tolerated = rows.find(({ condition, cause }) => condition === "notReplaced" && cause === "tolerated");
  if (tolerated === undefined) return undefined;
  return `${counted(tolerated.amount, "pod")} of ${tolerated.of} not replaced: ${CAUSES.tolerated}`;
}

/** With an objective that the loss of these workloads' pods misses, so that who plays the scenario sees it. */
function promising(scenario: Scenario, workloads: readonly string[]): Scenario {
  const { spec } = scenario;
  const added = workloads.map((of) => ({ metric: "fullCapacity", of, atMost: spec.horizon }));
  return { ...scenario, spec: { ...spec, objectives: [...(spec.objectives ?? []), ...added] } };
}

/** The opened scenario with another text. */
export function variantOf(opened: OpenedScenario, scenario: Scenario): OpenedScenario {
  return { ...opened, parsed: { ...opened.parsed, scenario } };
}

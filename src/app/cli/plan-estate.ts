import { type Counts, PlanEstate } from "../../analysis/capacity/estate.js";
import { monthsLeft } from "../../analysis/capacity/growth.js";
import { Answers, oneLessOf, type PlanTask, planStatic } from "../../analysis/capacity/plan.js";
import { priceOfReplica } from "../../analysis/capacity/replicas.js";
import { withoutRules } from "../../analysis/capacity/rules.js";
import type { SearchPool, SearchResult } from "../../analysis/capacity/search.js";
import type { Survival } from "../../analysis/capacity/survivals.js";
import { machineOf, withCounts } from "../../analysis/capacity/variant.js";
import { BadInput } from "../../analysis/input/bad-input.js";
import { writeFiles } from "../../analysis/input/files.js";
import {
  type CompiledStudy,
  compileStudy,
  type OpenedScenario,
  resultsFolder,
} from "../../analysis/input/open-scenario.js";
import { makeFolder } from "../../analysis/results/results-folder.js";
import { headroomFor, nextPodOf } from "../../analysis/snapshot/headroom.js";
import { omitReasons } from "../../base/metrics/pending-reasons.js";
import { VERSION } from "../../base/version.js";
import { loadPolicy } from "../../policies/load.js";
import { registryWith } from "../../policies/registry.js";
import { type EstatePlan, estatePlanText, jointLine, type Proof } from "../../report/terminal/plan.js";
import type { Scenario } from "../../scenario/schema/scenario.js";
import { EXIT } from "./exit.js";
import { interruptible } from "./interrupt.js";
import type { StudyOptions } from "./options.js";
import { Prover, settle, variantOf } from "./plan-proof.js";
import type { Terminal } from "./terminal.js";

export interface EstateOptions extends StudyOptions {
  readonly pool?: string;
  readonly min?: number;
  readonly max?: number;
  readonly survive?: readonly Survival[];
  readonly simulate: boolean;
  /** Share a month. */
  readonly growth?: number;
  readonly fit?: readonly string[];
  readonly sizes?: boolean;
  /** Workloads whose hard rules are given up for a comparison. */
  readonly withoutRules?: readonly string[];
  /** Workloads whose next replica is priced. */
  readonly replica?: readonly string[];
  readonly drained?: number;
  /** How narrow the interval of an undecided objective has to become, as a share of its middle. */
  readonly until?: number;
}

/** Is it a question about the whole estate, and not the search of one pool by simulation alone? */
export function isAboutEstate(options: EstateOptions, { spec }: Scenario): boolean {
  const { survive, growth, fit, sizes, drained, withoutRules, replica } = options;
  const asked = (survive ?? growth ?? fit ?? sizes ?? drained ?? withoutRules ?? replica) !== undefined;
  return asked || (spec.plan !== undefined && spec.plan.pool === undefined && options.pool === undefined);
}

/** Scopes of failures that a survival stands for. */
const SURVIVAL_OF = { node: "anyNode", rack: "anyRack", centre: "anyCentre", site: "anySite" } as const;

/**
 * Where the scenario loses a node, rack, centre or site by name: the counts of all pools with which any such thing may be
 * lost, by placement alone. undefined: nothing of the kind fails, or no pending pod is promised.
 */
export async function jointAnswer(opened: OpenedScenario, base: CompiledStudy): Promise<string | undefined> {
  const { spec } = opened.parsed.scenario;
  const scopes = (spec.failures ?? []).flatMap(({ kind, scope }) =>
    kind === "power" ? Object.keys(scope) : [],
  );
  const survive = (["site", "centre", "rack", "node"] as const).find((scope) => scopes.includes(scope));
  const promised = (spec.objectives ?? []).some(
    ({ metric, atMost }) => metric === "podsPendingAtEnd" && atMost === 0,
  );
  const [policy] = base.study.policies;
  const now = countsNow(opened.parsed.scenario);
  const pools = poolsOf(opened, {}, now);
  if (survive === undefined || !promised || policy === undefined || policy.file !== undefined)
    return undefined;
  if (pools.some(({ name }) => (now[name] ?? 0) === 0)) return undefined;
  const kind = SURVIVAL_OF[survive];
  const { seed } = base.study.model;
  const estate = new PlanEstate(base.study.model, { profiles: policy.profiles, seed, survive: [kind] });
  return jointLine(kind, planStatic({ pools, ratios: [], now, triesMax: JOINT_TRIES }, new Answers(estate)));
}

/** It is a hint beside another answer, and must not cost more than that. */
const JOINT_TRIES = 60;

export async function planEstate(
  opened: OpenedScenario<StudyOptions>,
  options: EstateOptions,
  terminal: Terminal,
): Promise<number> {
  const { scenario } = opened.parsed;
  const now = countsNow(scenario);
  const pools = poolsOf(opened, options, now);
  const written = scenario.spec.plan;
  const survive = options.survive ?? written?.survive ?? [];
  // A pool of no nodes shows nothing of what its nodes are like.
  const templates = Object.fromEntries(pools.map(({ name }) => [name, Math.max(1, now[name] ?? 0)]));
  const base = await compileStudy(variantOf(opened, withCounts(scenario, templates)));
  const [policy] = base.study.policies;
  if (policy === undefined) throw new BadInput([`${opened.file}: expected a policy`]);
  const own = policy.file === undefined ? [] : [await loadPolicy(policy.file)];
  const estate = new PlanEstate(base.study.model, {
    profiles: policy.profiles,
    shelf: registryWith(own),
    seed: base.study.model.seed,
    survive,
    mayWait: written?.mayWait ?? [],
    ...(options.drained === undefined ? {} : { drained: options.drained }),
  });
  const folder = resultsFolder(options, scenario.metadata.name, "-plan");
  makeFolder(folder);
  const quiet = options.quiet === true || options.json === true;
  if (!quiet) for (const line of base.warnings) terminal.err(line);
  const answers = new Answers(estate);
  const task = { pools, ratios: written?.ratios ?? [], now };
  const ideal = scenario.spec.controlPlane?.mode === "ideal";
  const simulate = options.simulate && !(ideal && survive.length > 0);
  return interruptible(async ({ signal, exitCode }) => {
    const prover = new Prover(opened, base, folder, signal, terminal, options.until);
    let plan = planStatic(task, answers);
    let proofs: readonly Proof[] = [];
    let settled = !simulate;
    let hopeless: string | undefined;
    for (let round = 1; !settled && plan.search.counts !== null && round <= ROUNDS_MAX; round++) {
      const proven = await settle(plan.search.counts, { estate, answers, prover, task });
      const interrupted = exitCode();
      if (interrupted !== undefined) return interrupted;
      ({ proofs, settled, hopeless } = proven);
      if (hopeless !== undefined) {
        plan = { ...plan, search: { ...plan.search, counts: null, cost: 0 }, oneLess: [] };
      } else if (proven.counts === undefined) {
        answers.reserve(RESERVE * round);
        plan = planStatic(task, answers);
      } else {
        const { pools: counted } = task;
        const cost = counted.reduce((sum, { name, price }) => sum + price * (proven.counts?.[name] ?? 0), 0);
        const own = Object.fromEntries(counted.map(({ name }) => [name, proven.counts?.[name] ?? 0]));
        const search = { ...plan.search, counts: own, cost };
        plan = { ...plan, search, oneLess: oneLessOf(own, counted, now, answers) };
        break;
      }
    }
    const report: EstatePlan = {
      name: scenario.metadata.name,
      policy: policy.name,
      survive,
      pools,
      now,
      plan,
      proofs,
      simulated: simulate,
      settled,
      ...(hopeless === undefined ? {} : { hopeless }),
      ...questions(estate, answers, pools, now, options),
      ...(options.replica === undefined
        ? {}
        : { replicas: replicasOf(answers.estate, task, plan.search, options.replica) }),
      ...(options.withoutRules === undefined
        ? {}
        : { rules: rulesOf(answers.estate, task, options.withoutRules) }),
    };
    const document = `${JSON.stringify({ seatrial: VERSION, ...report }, omitReasons, 2)}\n`;
    writeFiles(folder, [{ path: "plan.json", text: document }]);
    if (options.json === true) terminal.out(document.trimEnd());
    else if (options.quiet !== true) terminal.out(`${estatePlanText(report)}\nWritten to ${folder}`);
    return plan.search.counts === null ? EXIT.missed : EXIT.fine;
  });
}

/** Searches anew after simulation has contradicted placement, each with so much more work in reserve. */
const ROUNDS_MAX = 6;
const RESERVE = 0.02;

/** Node counts of the scenario's own pools. */
function countsNow({ spec }: Scenario): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { name: centre, nodePools = [] } of (spec.topology?.sites ?? []).flatMap(
    ({ centres }) => centres,
  )) {
    for (const { name, count } of nodePools) counts[`${centre}/${name}`] = count;
  }
  return counts;
}

/** Those of the option, of `spec.plan`, or all with room to double. */
function poolsOf(
  { file, parsed }: OpenedScenario,
  options: Pick<EstateOptions, "pool" | "min" | "max">,
  now: Counts,
): SearchPool[] {
  const { plan } = parsed.scenario.spec;
  const centres = new Set(Object.keys(now).map((name) => name.split("/")[0]));
  const priceOf = (name: string): number => plan?.pools?.[name]?.price ?? machineOf(plan, name)?.price ?? 1;
  const most = (name: string): number => Math.max(2 * (now[name] ?? 0), (now[name] ?? 0) + SPARE_NODES);
  if (options.pool !== undefined) {
    const { pool: name, min = 0, max = most(options.pool) } = options;
    if (now[name] === undefined) throw new BadInput([`--pool: expected a pool of ${file}, got "${name}"`]);
    return [{ name, min, max, price: priceOf(name) }];
  }
  const written = Object.entries(plan?.pools ?? {});
  const problems = written.flatMap(([name, { min = 0, max, machine }]) => {
    const at = `${file}: spec.plan.pools.${name}`;
    if (machine !== undefined && plan?.machines?.[machine] === undefined) {
      return [`${at}.machine: expected a machine type of spec.plan.machines, got "${machine}"`];
    }
    if (min > max) return [`${at}.min: expected at most the maximum of ${max}, got ${min}`];
    const known = now[name] !== undefined || (machine !== undefined && centres.has(name.split("/")[0]));
    return known ? [] : [`${at}: expected a pool of the topology (${Object.keys(now).join(", ")})`];
  });
  const names = written.length > 0 ? written.map(([name]) => name) : Object.keys(now);
  for (const name of (plan?.ratios ?? []).flatMap((ratio) => Object.keys(ratio))) {
    if (!names.includes(name))
      problems.push(`${file}: spec.plan.ratios: expected pools that are counted, got "${name}"`);
  }
  if (names.length === 0)
    problems.push(`${file}: expected node pools in spec.topology, whose nodes can be counted`);
  if (problems.length > 0) throw new BadInput(problems);
  return names.map((name) => {
    const { min = 0, max = most(name) } = plan?.pools?.[name] ?? {};
    return { name, min, max, price: priceOf(name) };
  });
}

const SPARE_NODES = 10;

/** What is asked besides, at the counts of now. */
function questions(
  estate: PlanEstate,
  answers: Answers,
  pools: readonly SearchPool[],
  now: Counts,
  options: EstateOptions,
): Pick<EstatePlan, "growth" | "headroom" | "sizes"> {
  const { growth: rate, fit, sizes } = options;
  return {
    ...(rate === undefined
      ? {}
      : {
          growth: {
            rate,
            ...monthsLeft(estate, now, rate),
            alive: monthsLeft(estate.with({ survive: [] }), now, rate),
          },
        }),
    ...(fit === undefined ? {} : { headroom: headroomOf(estate, now, fit) }),
    ...(sizes === true ? { sizes: sizesOf(answers, pools, now) } : {}),
  };
}

/** What one more replica of each workload costs, on the cheapest nodes. */
function replicasOf(
  estate: PlanEstate,
  task: PlanTask,
  { counts, cost }: SearchResult,
  workloads: readonly string[],
): NonNullable<EstatePlan["replicas"]> {
  if (counts === null) return [];
  return workloads.map((workload) => {
    const price = priceOfReplica(estate, task, { counts, cost }, workload);
    if (price !== undefined) return price;
    throw new BadInput([`--replica: expected a workload with replicas as namespace/name, got "${workload}"`]);
  });
}

/** What the workloads' hard rules cost: the cheapest counts without them. */
function rulesOf(
  estate: PlanEstate,
  task: PlanTask,
  workloads: readonly string[],
): NonNullable<EstatePlan["rules"]> {
  return workloads.map((workload) => {
    const objects = withoutRules(estate.objects, workload);
    if (objects === undefined) {
      throw new BadInput([
        `--without-rules: expected a workload with hard rules as namespace/name, got "${workload}"`,
      ]);
    }
    const { search } = planStatic(task, new Answers(estate.with({ objects })));
    return { workload, cost: search.counts === null ? null : search.cost };
  });
}

/** Room for more pods as it is, and after each loss with everything else placed again. */
function headroomOf(
  estate: PlanEstate,
  now: Counts,
  wanted: readonly string[],
): NonNullable<EstatePlan["headroom"]> {
  const placed = estate.place(now);
  const losses = estate.losses(now).filter(({ scope }) => scope !== "node");
  const states = [
    { lost: undefined, cluster: placed },
    ...losses.map(({ name, nodes }) => ({ lost: name, cluster: estate.lose(placed, nodes) })),
  ];
  const { objects } = estate.made(now);
  return wanted.map((workload) => {
    const pod = nextPodOf(placed.pods, objects, workload);
    if (pod === undefined) {
      throw new BadInput([`--fit: expected a workload of the scenario as namespace/name, got "${workload}"`]);
    }
    const more = states.map(({ lost, cluster }) => ({ lost, more: headroomFor(cluster, pod).more }));
    return { workload, more };
  });
}

/** The fewest nodes of one pool name alone, alike in all centres that have it. */
function sizesOf(
  answers: Answers,
  pools: readonly SearchPool[],
  now: Counts,
): NonNullable<EstatePlan["sizes"]> {
  const names = [...new Set(pools.map(({ name }) => name.split("/")[1] ?? ""))];
  const none = Object.fromEntries(Object.keys(now).map((name) => [name, 0]));
  return names.map((size) => {
    const own = pools.filter(({ name }) => name.endsWith(`/${size}`));
    const counts = (count: number): Counts => ({
      ...none,
      ...Object.fromEntries(own.map(({ name }) => [name, count])),
    });
    let high = 1;
    while (high <= SIZES_MAX && !answers.fits(counts(high))) high *= 2;
    if (high > SIZES_MAX) return { size, nodes: null };
    let low = high >> 1;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (answers.fits(counts(middle))) high = middle;
      else low = middle;
    }
    return { size, nodes: high * own.length };
  });
}

const SIZES_MAX = 4096;

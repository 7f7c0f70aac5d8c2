/**
 * Turns a policy definition, as an author writes it, into a plugin factory for the registry. A policy decides when a
 * job starts ({@link JobRules}) and where its pods go. `filter` and `score` are called for one node at a time, with the
 * scheduler's view, the pod and the node's id.
 */

import { SchedulerCache } from "./framework/cache.ts";
import { type Rejection, resolvable } from "./framework/decision.ts";
import { isValidChoice } from "./framework/gpu-cards.ts";
import { type JobRules, NO_JOBS, type PolicyJobs } from "./framework/jobs.ts";
import type { DependsOn, Normalizer, Plugin, PluginContext, PluginFactory } from "./framework/plugin.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import { ResourceTable } from "./framework/resources.ts";
import type { SchedulerView } from "./framework/view.ts";
import { type ArgDeclarations, type ArgValues, defaultArgs } from "./policy-args.ts";
import { checkArgValues, checkCreatedRules, checkDefinition, RULE_NAMES } from "./policy-checks.ts";

/** The functions that a policy may define. Without a `score`, the cluster's own scores apply. */
export interface PolicyRules extends JobRules {
  /**
   * Returns a reason to reject the node, such as `"Insufficient disk bandwidth"`, or undefined to accept it.
   */
  filter?(view: SchedulerView, pod: PodInfo, node: number): string | undefined;
  /**
   * Called with all feasible nodes before the first `score` of a scheduling attempt. Its return value is
   * ignored.
   */
  preScore?(view: SchedulerView, pod: PodInfo, nodes: Int32Array): void;
  /**
   * Returns an integer, where higher is better. It must be from 0 to 100 unless the policy normalises its
   * scores.
   */
  score?(view: SchedulerView, pod: PodInfo, node: number): number;
  /** Normalises the scores in place to integers from 0 to 100. `scores[i]` belongs to `nodes[i]`. */
  normalizeScore?(view: SchedulerView, pod: PodInfo, nodes: Int32Array, scores: Float64Array): void;
  /**
   * Returns the GPUs that a pod gets on its node, as indexes into `view.freeGpuMilli(node)`. Undefined selects the
   * fitting GPUs with the least free capacity.
   */
  chooseGpus?(view: SchedulerView, pod: PodInfo, node: number): readonly number[] | undefined;
  /** Called when a node is selected for the pod. For a gang, that includes attempts that are then undone. */
  reserve?(view: SchedulerView, pod: PodInfo, node: number): void;
}

/** What `create` receives. */
export interface PolicyContext extends PluginContext {
  /** Returns the simulated time in µs. */
  readonly now: () => number;
  /** The cluster as the scheduler sees it. `filter` must use its own `view`, which differs in a preemption dry run. */
  readonly view: SchedulerView;
  readonly jobs: PolicyJobs;
}

/** The argument of {@link definePolicy}. */
export interface PolicyDefinition<Args extends ArgDeclarations | undefined = undefined> extends PolicyRules {
  /** The name used in profiles and results: a letter, followed by letters, digits or `-`. */
  readonly name: string;
  /** A one-sentence description. */
  readonly description?: string;
  /** A remark for the reader, which does not affect results. */
  readonly dependsOn?: DependsOn;
  /** How raw scores are mapped to 0..100. The default is "none". */
  readonly normalizer?: Normalizer;
  /** The arguments that a scenario can set. Without this field, `create` receives them unchecked. */
  readonly args?: Args;
  /** Creates fresh rules for every run. Use it for policies that have state, arguments or random numbers. */
  create?(context: PolicyContext, args: ArgValues<Args>): PolicyRules;
}

/**
 * Creates a plugin factory from a policy definition. Throws {@link PolicyDefinitionError} if the definition
 * is invalid.
 */
export function definePolicy<const Args extends ArgDeclarations | undefined = undefined>(
  definition: PolicyDefinition<Args>,
): PluginFactory {
  const warnings = checkDefinition(definition);
  const { name, description = "", dependsOn = "cluster", normalizer = "none", create } = definition;
  const declared = create === undefined ? {} : definition.args;
  return {
    name,
    description,
    origin: "user",
    ...(declared && { args: declared }),
    create: (given, context) => {
      const args = argsOf(name, declared, given) as ArgValues<Args>;
      const created = definition.create?.(policyContext(context), args);
      const rules = created ?? definition;
      const own = create === undefined ? [] : createdWarnings(definition, created);
      const jobRules = jobRulesOf(name, rules);
      // Following the jobs takes time, and only `create` can give other functions access to them.
      const followsJobs = create !== undefined || Object.keys(jobRules).length > 0;
      return {
        name,
        dependsOn,
        normalizer,
        warnings: [...warnings, ...own],
        ...(followsJobs && { jobRules }),
        ...extensionPoints(name, rules),
      };
    },
  };
}

function argsOf(name: string, declared: ArgDeclarations | undefined, given: unknown): unknown {
  if (declared === undefined) return given;
  const values = typeof given === "object" && given !== null ? given : {};
  if (Object.keys(declared).length > 0) checkArgValues(name, declared, values);
  return { ...defaultArgs(declared), ...values };
}

/** A `create` that returns nothing leaves the functions of the definition in use. */
function createdWarnings(
  definition: PolicyRules & { readonly name: string },
  created?: PolicyRules,
): string[] {
  const { name } = definition;
  const beside = RULE_NAMES.filter((key) => definition[key] !== undefined);
  if (!created)
    return checkCreatedRules(name, Object.fromEntries(beside.map((key) => [key, definition[key]])));
  const unused = beside.filter((key) => created[key] !== definition[key]);
  return [
    ...unused.map((key) => `policy ${name}: ${key} is never called; return it from create`),
    ...checkCreatedRules(name, created),
  ];
}

function policyContext(context: PluginContext): PolicyContext {
  const { now = () => 0, cache = new SchedulerCache(new ResourceTable()), jobs = NO_JOBS } = context;
  return { ...context, now, view: cache, jobs };
}

/** Checks each result, because a wrong type would silently give another order. */
function jobRulesOf(name: string, rules: PolicyRules): JobRules {
  const invalid = (key: string, result: unknown, expected: string): never => {
    const text = typeof result === "object" && result !== null ? "another object" : String(result);
    throw new Error(`policy ${name}: ${key} returned ${text}, expected ${expected}`);
  };
  const own: JobRules = {};
  if (typeof rules.queueSort === "function") {
    own.queueSort = (a, b) => {
      const order = rules.queueSort?.(a, b);
      // The difference of two endless run times is NaN.
      const mayBeNaN = !Number.isFinite(a.runTimeUs + b.runTimeUs);
      if (typeof order === "number" && (mayBeNaN || !Number.isNaN(order))) return order;
      const hint = Number.isNaN(order) ? "; a misspelt field gives NaN, and so does Infinity - Infinity" : "";
      return invalid("queueSort", order, `a number${hint}`);
    };
  }
  if (typeof rules.hold === "function") {
    own.hold = (view, job) => {
      const reason = rules.hold?.(view, job) ?? undefined;
      if (reason === undefined || typeof reason === "string") return reason;
      return invalid("hold", reason, "a reason or undefined");
    };
  }
  if (typeof rules.preempt === "function") {
    own.preempt = (view, job) => {
      const victims = rules.preempt?.(view, job) ?? [];
      if (Array.isArray(victims) && victims.every((one) => Number.isFinite(one?.startedUs))) return victims;
      return invalid("preempt", victims, "a list of running jobs");
    };
  }
  if (typeof rules.started === "function") own.started = (job) => rules.started?.(job);
  if (typeof rules.ended === "function") own.ended = (job) => rules.ended?.(job);
  return own;
}

function extensionPoints(name: string, rules: PolicyRules): Partial<Plugin> {
  const points: { -readonly [K in keyof Plugin]?: Plugin[K] } = {};
  if (rules.filter !== undefined) points.filter = filterOf(name, rules);
  if (rules.preScore !== undefined) {
    points.preScore = (view, pod, nodes) => {
      rules.preScore?.(view, pod, nodes);
      return { kind: "state", state: undefined };
    };
  }
  if (rules.score !== undefined) points.score = (view, pod, node) => rules.score?.(view, pod, node) ?? 0;
  if (rules.normalizeScore !== undefined) {
    points.normalizeScore = (view, pod, nodes, scores) => rules.normalizeScore?.(view, pod, nodes, scores);
  }
  if (typeof rules.chooseGpus === "function") points.chooseGpus = gpuChoiceOf(name, rules);
  if (rules.reserve !== undefined) points.reserve = (view, pod, node) => rules.reserve?.(view, pod, node);
  return points;
}

function gpuChoiceOf(name: string, rules: PolicyRules): Plugin["chooseGpus"] & object {
  return (view, pod, node) => {
    const cards = rules.chooseGpus?.(view, pod, node);
    if (cards === undefined) return undefined;
    const free = view.freeGpuMilli(node);
    if (Array.isArray(cards) && isValidChoice(free, pod.shape, cards)) return [...cards];
    const { gpus, gpuMilli } = pod.shape;
    const wanted = gpus === 1 ? "the index of one GPU that has" : `the indexes of ${gpus} GPUs that have`;
    throw new Error(
      `policy ${name}: chooseGpus returned ${JSON.stringify(cards)} for pod ${pod.name}, expected a list with ${wanted} ${gpuMilli} free; node ${view.node(node).name} has ${JSON.stringify(free)}`,
    );
  };
}

/**
 * Adapts the policy's `filter` to the plugin interface, and caches one rejection per reason. The status code
 * is Unschedulable, because the framework must assume that preemption may help.
 */
function filterOf(name: string, rules: PolicyRules): Plugin["filter"] & object {
  const rejections = new Map<string, Rejection>();
  return (view, pod, node) => {
    const reason = rules.filter?.(view, pod, node);
    if (reason === undefined) return undefined;
    let rejection = rejections.get(reason);
    if (rejection === undefined) {
      rejection = resolvable(name, { code: "other", reason });
      rejections.set(reason, rejection);
    }
    return rejection;
  };
}

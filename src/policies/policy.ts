/**
 * Turns a policy definition, as an author writes it, into a plugin factory for the registry. `filter` and
 * `score` are called for one node at a time, with the scheduler's view, the pod and the node's id.
 */
import { type Rejection, resolvable } from "./framework/decision.js";
import type { DependsOn, Normalizer, Plugin, PluginContext, PluginFactory } from "./framework/plugin.js";
import type { PodInfo } from "./framework/pod-info.js";
import type { SchedulerView } from "./framework/view.js";

/** The functions that a policy may define. It must define at least one of `filter` and `score`. */
export interface PolicyRules {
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
  /** Called when the pod is assigned to the node, for policies that keep state. */
  reserve?(view: SchedulerView, pod: PodInfo, node: number): void;
}

/** The argument of {@link definePolicy}. */
export interface PolicyDefinition extends PolicyRules {
  /** The name used in profiles and results: a letter, followed by letters, digits or `-`. */
  readonly name: string;
  /** A one-sentence description. */
  readonly description?: string;
  readonly dependsOn: DependsOn;
  /** How raw scores are mapped to 0..100. The default is "none". */
  readonly normalizer?: Normalizer;
  /** Creates fresh rules for every run. Use it for policies that have state, arguments or random numbers. */
  create?(context: PluginContext, args: unknown): PolicyRules;
}

const DEPENDS_ON: readonly DependsOn[] = ["facts", "node", "domain", "cluster"];
const NORMALIZERS: readonly Normalizer[] = ["none", "byMax", "byMaxReversed", "byMinMax"];
const NAME = /^[A-Za-z][A-Za-z0-9-]*$/;

/** A policy definition is invalid. The message says what was expected. */
export class PolicyDefinitionError extends Error {
  override readonly name = "PolicyDefinitionError";
}

/**
 * Creates a plugin factory from a policy definition. Throws {@link PolicyDefinitionError} if the definition
 * is invalid.
 */
export function definePolicy(definition: PolicyDefinition): PluginFactory {
  check(definition);
  const { name, description = "", dependsOn, normalizer = "none" } = definition;
  return {
    name,
    description,
    origin: "user",
    create: (args, context) => {
      const rules = definition.create?.(context, args) ?? definition;
      if (rules.filter === undefined && rules.score === undefined) {
        throw new PolicyDefinitionError(`policy ${name}: create() must return a filter or a score function`);
      }
      return { name, dependsOn, normalizer, ...extensionPoints(name, rules) };
    },
  };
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
  if (rules.reserve !== undefined) points.reserve = (view, pod, node) => rules.reserve?.(view, pod, node);
  return points;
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

/** Checks the definition at run time, because authors may write plain JavaScript. */
function check(definition: PolicyDefinition): void {
  const { name } = definition;
  if (typeof name !== "string" || !NAME.test(name)) {
    throw new PolicyDefinitionError(
      `policy name ${JSON.stringify(name)}: expected a letter, then letters, digits or "-"`,
    );
  }
  const { dependsOn, normalizer = "none" } = definition;
  if (!DEPENDS_ON.includes(dependsOn)) throw invalidValueError(name, "dependsOn", dependsOn, DEPENDS_ON);
  if (!NORMALIZERS.includes(normalizer)) throw invalidValueError(name, "normalizer", normalizer, NORMALIZERS);
  for (const key of ["filter", "preScore", "score", "normalizeScore", "reserve", "create"] as const) {
    const value: unknown = definition[key];
    if (value !== undefined && typeof value !== "function") {
      throw new PolicyDefinitionError(`policy ${name}: ${key} is ${typeof value}, expected a function`);
    }
  }
  if (definition.filter === undefined && definition.score === undefined && definition.create === undefined) {
    throw new PolicyDefinitionError(`policy ${name}: expected a filter, a score or a create function`);
  }
}

function invalidValueError(
  policy: string,
  key: string,
  value: unknown,
  expected: readonly string[],
): PolicyDefinitionError {
  const list = expected.map((item) => `"${item}"`).join(", ");
  return new PolicyDefinitionError(
    `policy ${policy}: ${key} is ${JSON.stringify(value)}, expected one of ${list}`,
  );
}

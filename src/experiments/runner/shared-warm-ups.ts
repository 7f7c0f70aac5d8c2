/** Keeps the warm-ups that the next runs of this thread can start from. What is kept never changes a result. */
import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { Model, PolicyModel, RunOptions, ScenarioModel } from "../../cluster/model/model.ts";
import { roundOf } from "../../cluster/under-policy.ts";
import { canShareWarmUp, WarmUp } from "../../cluster/warm-up.ts";
import type { PluginFactory } from "../../policies/framework/plugin.ts";

/** With fewer failures, each worker would simulate a warm-up for a single run. */
const FAILURES_MIN = 3;
/** The warm-ups of other rounds are dropped beyond these limits. Each holds a whole cluster. */
const [KEPT_MAX, KEPT_PODS_MAX] = [64, 20_000];

interface Kept {
  /** The model without its failures, and the policies. */
  of: unknown;
  entries: { readonly round: number; readonly key: string; readonly warmUp: WarmUp | undefined }[];
}

/** The next variant can find the warm-ups of the last one, but none outlives the scenarios that use it. */
const BY_MODEL = new WeakMap<Model, Kept>();
let latest: WeakRef<Kept> | undefined;

/** Returns undefined if the run has to simulate its own warm-up. */
export function sharedWarmUp(
  scenario: ScenarioModel,
  policy: PolicyModel,
  replication: number,
  options: RunOptions,
  registry: ReadonlyMap<string, PluginFactory>,
): WarmUp | undefined {
  const { model, failureVariants } = scenario;
  const failures = failureVariants ?? model.failures.filter(({ separateRuns }) => separateRuns).length;
  if (failures < FAILURES_MIN || !canShareWarmUp(model, policy, options)) return undefined;
  const kept = keptFor(scenario);
  const [round, key] = [roundOf(model, replication), `${options.events} ${policy.name}`];
  const known = kept.entries.find((one) => one.round === round && one.key === key);
  if (known !== undefined) return known.warmUp;
  // Within one variant, the rounds start in order.
  const pods = kept.entries.reduce((sum, { warmUp }) => sum + (warmUp?.podCount ?? 0), 0);
  if (failureVariants === undefined || kept.entries.length >= KEPT_MAX || pods > KEPT_PODS_MAX)
    kept.entries = kept.entries.filter((one) => one.round === round);
  const warmUp = WarmUp.of(model, policy, round, options, registry);
  kept.entries.push({ round, key, warmUp });
  return warmUp;
}

function keptFor({ model, policies }: ScenarioModel): Kept {
  const of = [{ ...model, failures: [] }, policies];
  const previous = BY_MODEL.get(model) ?? latest?.deref();
  const kept = previous && isDeepEqual(previous.of, of) ? previous : { of, entries: [] };
  // The next comparison is then one of identical objects, which takes no time.
  kept.of = of;
  BY_MODEL.set(model, kept);
  latest = new WeakRef(kept);
  return kept;
}

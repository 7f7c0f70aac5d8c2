/** Facts about a drain that a provider does not wait for. */
import type { DrainLimit } from "../../base/metrics/conditions.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { TERMINATING } from "../../kube/api/pod-faults.ts";
import { drainLimitOf } from "../../kube/providers/pools.ts";
import type { Impact } from "../rules/rule.ts";
import { undrained } from "../trials/measure.ts";
import { podsAt } from "../trials/setup.ts";
import { newPodProblem } from "./changes.ts";

/** The next eviction follows at most this long after a replacement is Ready, because it is retried every 5 s. */
const NEXT_EVICTION_US = 10 * SECOND;

/** A workload with a pod that did not leave the node in time. */
export interface Holdup {
  readonly workload: string;
  /**
   * - `blocked`: its budget would never allow the eviction.
   * - `starting`: its budget waited for replacements, which do become Ready.
   * - `stopping`: the pod was evicted, and was still running.
   */
  readonly reason: "blocked" | "starting" | "stopping";
  /** The trial up to the time at which the drain ended or was given up. */
  readonly impact: Impact;
}

export function holdupsOf(whole: Impact): Holdup[] {
  const { run, timed, target } = whole;
  if (timed.trial.kind !== "drain") return [];
  const row = run.result.conditions?.find(
    ({ condition, of, fromUs }) =>
      condition === "drainTimeout" &&
      of === `node/${timed.trial.target}` &&
      fromUs > timed.fromUs &&
      fromUs <= timed.untilUs,
  );
  if (row?.facts?.timeout === undefined)
    return undrained(run, timed, target).map((workload) => ({ workload, reason: "blocked", impact: whole }));
  const { held, stopping } = row.facts.timeout;
  const impact = { ...whole, timed: { ...timed, untilUs: row.fromUs } };
  return target.backends.flatMap((workload): Holdup[] => {
    // A pod that is stuck terminating is not slow to stop. The present state reports the drain that it holds up.
    const isStuck = whole.setup.broken
      .get(workload)
      ?.some(
        ({ spec, status }) => status.fault?.reason === TERMINATING && spec.nodeName === timed.trial.target,
      );
    if (stopping.includes(workload) && !isStuck) return [{ workload, reason: "stopping", impact }];
    if (!held.includes(workload)) return [];
    return [{ workload, reason: isProgressing(impact, workload) ? "starting" : "blocked", impact }];
  });
}

/** The limit of the drained node's provider. The node that an upgrade adds has that of its original. */
export function limitOf({ setup, run, timed }: Impact): DrainLimit | undefined {
  const { nodes } = run.model.topology;
  const node = nodes.find(({ name }) => name === timed.trial.target);
  const pool = setup.managedPools.get(nodes[node?.replaces ?? -1]?.name ?? timed.trial.target);
  const limit = pool && drainLimitOf(pool);
  return pool && limit && { us: limit.us, action: limit.action, provider: pool.provider.title };
}

/** Says what the provider does at its limit, as a sentence. */
export function limitSentence({ us, action, provider }: DrainLimit): string {
  return `After ${durationText(us)}, ${provider} ${action === "force" ? "deletes the remaining pods by force" : "stops the upgrade with an error"}.`;
}

/** Whether the budget was waiting for a pod that had a node, and that did become Ready. */
function isProgressing(impact: Impact, workload: string): boolean {
  const { run, timed } = impact;
  const isStarting = podsAt(run.pods.get(workload), timed.untilUs - 1).some(
    ({ readyUs }) => readyUs !== null && readyUs > timed.untilUs - NEXT_EVICTION_US,
  );
  return isStarting && newPodProblem(impact, workload) === undefined;
}

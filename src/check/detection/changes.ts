/** Facts about drains, rollouts and other replacements of pods that several rules read. */
import type { CauseRow } from "../../base/metrics/causes.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { lacksCapacity } from "../../base/metrics/pending-reasons.ts";
import { nameText } from "../../base/words.ts";
import { isWorkload, managedBy } from "../../kube/rules/workload-kinds.ts";
import { largestFirst } from "../../outages/diagnosis/main-cause.ts";
import type { Explanation, Impact } from "../rules/rule.ts";
import { causesBetween } from "../trials/causes.ts";
import { podsAt } from "../trials/setup.ts";
import type { Symptom } from "../trials/types.ts";
import { pendingPods, UNLESS_AUTOSCALED, whyPending } from "./pending-pods.ts";
import { exclusiveClaims } from "./workload-facts.ts";

/** Returns the workload of a rollout, if a Deployment controls it. */
export function rolledOutDeployment({ setup, timed: { trial } }: Impact) {
  const object = trial.kind === "rollout" ? setup.workloads.get(trial.target) : undefined;
  return object && isWorkload(object) ? managedBy("Deployment", object) : undefined;
}

/** Returns why requests fail in a trial. The clients of a database or broker reconnect by themselves. */
function dropsIn({ run, timed, target }: Impact): CauseRow[] {
  const { service, application } = target;
  if (service === undefined || application !== undefined) return [];
  return causesBetween(run.result, service, timed.fromUs, timed.untilUs);
}

export function causesOfDrops(impact: Impact): Set<CauseRow["kind"]> {
  return new Set(dropsIn(impact).map(({ kind }) => kind));
}

/** Returns the workload whose pods failed the most requests for one of these causes. */
export function droppingWorkload(impact: Impact, kinds: readonly CauseRow["kind"][]): string | undefined {
  const all = dropsIn(impact).filter(({ kind }) => kinds.includes(kind));
  const [rows = []] = largestFirst(all, ({ object }) => object);
  return rows[0]?.object;
}

type NewPodProblem = { readonly text: string } & Partial<
  Pick<Explanation, "object" | "field" | "needsWholeCluster">
>;

/** Says why a new pod of the workload does not become Ready, as a clause. */
export function newPodProblem(impact: Impact, workload: string): NewPodProblem | undefined {
  const { setup, run, timed } = impact;
  const [pending] = pendingPods(impact, workload);
  if (pending !== undefined) {
    const isFull = pending.reasons !== undefined && lacksCapacity(pending.reasons);
    const { text, field } = whyPending(run, pending, timed.untilUs);
    const mayGrow = isFull && setup.job.spec.autoscaling === undefined && setup.managedPools.size > 0;
    return {
      text: `that pod stays Pending: ${text}${mayGrow && setup.job.knowsNodes ? `, ${UNLESS_AUTOSCALED}` : ""}`,
      ...(field && { field }),
      ...(isFull && { needsWholeCluster: true }),
    };
  }
  const refusal = run.result.conditions?.find(
    ({ condition, of, untilUs }) =>
      (condition === "overQuota" || condition === "refused" || condition === "notAdmitted") &&
      of === workload &&
      (untilUs ?? timed.untilUs) >= timed.untilUs,
  );
  if (refusal?.condition === "refused")
    return { text: `the admission webhook ${refusal.detail} does not answer` };
  if (refusal?.condition === "notAdmitted")
    return { text: `the API server rejects that pod, because ${refusal.detail}` };
  if (refusal !== undefined) {
    const text = `a ResourceQuota rejects that pod: ${refusal.detail}`;
    return { text, ...quotaOf(refusal), needsWholeCluster: true };
  }
  const claim = exclusiveClaims(setup, workload).find(({ shared }) => shared !== undefined)?.shared;
  const isStarting = podsAt(run.pods.get(workload), timed.untilUs - 1).some(
    ({ readyUs }) => readyUs === null,
  );
  if (claim === undefined || !isStarting) return undefined;
  return {
    text: `on another node, that pod cannot attach the ReadWriteOnce claim ${nameText(claim)} while an old pod uses it`,
  };
}

export function quotaOf({ facts }: ConditionRow): Pick<Symptom, "object" | "field"> {
  const object = facts?.quota;
  return object === undefined ? {} : { object, field: { object, setting: "spec.hard" } };
}

import { counted } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { listText, nameText, subjectText } from "../../base/words.ts";
import { DO_NOT_DISRUPT } from "../../kube/api/karpenter.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.ts";
import { newPodProblem } from "../detection/changes.ts";
import { holdupsOf, limitOf, limitSentence } from "../detection/drain-limits.ts";
import { podsOf } from "../detection/workload-facts.ts";
import type { TitleParts } from "../titles.ts";
import { brokenPodsText } from "../trials/broken-pods.ts";
import { ONE_DISRUPTION } from "./examples.ts";
import type { Impact, Rated, Rule } from "./rule.ts";

export const drainBlocked: Rule = {
  summary: "A node drain that never finishes",
  help: {
    description:
      "A drain evicts pods only as far as their PodDisruptionBudgets allow. If a budget never allows a disruption, or if it waits for a replacement that cannot be scheduled, the drain never finishes. On Karpenter's nodes, the annotation `karpenter.sh/do-not-disrupt` has the same effect, until the NodePool's `terminationGracePeriod` ends. The removal of nodes then stalls. An upgrade fails after 15 minutes on EKS and after 30 minutes on AKS, and GKE deletes the pods after an hour.",
    remedy:
      "Let the budget allow one disruption, and run enough replicas to serve during it. Make sure that each pod is selected by only one budget. Prefer a budget to `karpenter.sh/do-not-disrupt`, or give that annotation a duration.",
    example: ONE_DISRUPTION,
  },
  detect: { inTrial: blockedDrains },
  title: blockedTitle,
  treatment: {
    candidates: candidatesOf("unblockDrain"),
    spareNodesMax: 1,
    advice: "A drain needs a budget that allows one eviction, and a node for the replacement pod.",
  },
  // Only the user knows why the pods must not be interrupted, so `--fix` leaves the annotation alone.
  treatmentOfWorkload: {
    candidates: [],
    advice: `If the pods may move one at a time, replace the annotation with a PodDisruptionBudget. Otherwise give it a duration, such as "2h", or set the NodePool's terminationGracePeriod, after which the pods are deleted.`,
  },
  isStall: true,
};

function blockedDrains(impact: Impact): Rated[] {
  return holdupsOf(impact).flatMap(({ workload, reason, impact: untilLimit }) => {
    const found =
      protectedPods(untilLimit, workload) ??
      (reason === "blocked" ? blockedDrain(untilLimit, workload) : undefined);
    const limit = found && limitOf(impact);
    if (found === undefined || limit === undefined) return found ?? [];
    return { ...found, limit, why: `${found.why} ${limitSentence(limit)}` };
  });
}

function blockedTitle({ name, trial, isSampled, limit }: TitleParts): string {
  const drain = `draining ${isSampled ? "a node" : trial.target}`;
  if (limit === undefined) return `${drain} never finishes because of ${name}`;
  if (limit.action === "force") return `${drain} is blocked for ${durationText(limit.us)} because of ${name}`;
  return `${drain} fails the upgrade because of ${name}`;
}

function protectedPods({ run, timed }: Impact, workload: string): Rated | undefined {
  const isProtected = run.result.conditions?.some(
    ({ condition, of, facts }) =>
      condition === "drain" && of === `node/${timed.trial.target}` && facts?.workloads?.includes(workload),
  );
  if (!isProtected) return undefined;
  return {
    severity: "warning",
    workloads: [workload],
    object: workload,
    field: { object: workload, setting: DO_NOT_DISRUPT },
    why: `The pods of ${subjectText(workload)} have the annotation ${DO_NOT_DISRUPT}, so Karpenter does not evict them, even from a drifted or expired node.`,
  };
}

function blockedDrain(impact: Impact, workload: string): Rated | undefined {
  const budgets = budgetsOf(impact.setup, workload);
  const [first] = budgets;
  if (first === undefined) return undefined;
  const base = {
    severity: "warning",
    workloads: [workload],
    object: subjectOf(first),
    field: limitField(first),
  } as const;
  const name = subjectText(workload);
  if (budgets.length > 1) {
    const names = listText(budgets.map((budget) => nameText(subjectOf(budget))));
    const why = `The PodDisruptionBudgets ${names} select the same pods of ${name}. The API server refuses to evict a pod with several budgets.`;
    return { ...base, why };
  }
  const wait = newPodProblem(impact, workload);
  if (wait !== undefined) {
    const why = `${budgetTitle(first)} waits for the new pod of ${name}, but ${wait.text}.`;
    return { ...base, why, ...(wait.needsWholeCluster && { needsWholeCluster: true }) };
  }
  const { length } = podsOf(impact, [workload]).all;
  const broken = impact.setup.broken.get(workload);
  const why = `${budgetTitle(first)} allows no disruption of ${name}, which has ${counted(length, "Ready replica")}${broken ? ` and ${brokenPodsText(broken)}. Broken pods count as unavailable, so repair them first` : ""}.`;
  return { ...base, why };
}

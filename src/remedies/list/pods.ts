/** The remedies for lost and evicted pods, which several causes share. */
import type { CpuShortage } from "../../base/metrics/cause-facts.ts";
import { formatQuantity, fromMilli } from "../../base/units/quantity.ts";
import { budgetText, nameText, subjectText } from "../../base/words.ts";
import { productAdvice } from "./products.ts";
import type { RunCauses } from "./quorum.ts";
import { fix, type Remedies, type Remedy, textOf, type Words, worded } from "./remedy.ts";
import { retry } from "./requests.ts";

export const SPREAD = "topologySpreadConstraints";

/** A store that cannot be replicated can restart elsewhere, if its volume is there and the lost node releases it. */
const ONE_POD_STORE = [fix("replicatedStore"), fix("spanningStorage"), fix("outOfService")];

export function lostPods(words: Words): Remedies {
  const { effect, facts } = words;
  const grace = fix("gracePeriod");
  const timers = [grace, effect === "noReadyPod" || effect === "overload" ? fix("tolerations") : []];
  if (effect === "overload" && !facts.holdsData) return [spareReplicas(words), timers];
  // The other replicas were not Ready either, for a reason that has its own advice.
  if (effect !== "deadEndpoint")
    return [facts.isReplicated && !facts.holdsData ? "" : secondReplica(words), timers];
  if (words.field?.setting !== "node-monitor-grace-period")
    return [retry(facts), facts.hasDirectClients ? [] : grace];
  const shorten = "shorten node-monitor-grace-period if it exceeds its default of 50s, but keep it above 45s";
  return [retry(facts), fix("gracePeriod", shorten)];
}

/** More replicas do not help if the nodes lack the cores. */
export function spareReplicas(
  { object, facts, causes }: Words,
  text = `run enough replicas of ${object} for the survivors to carry the load`,
): Remedies {
  const { limitedBy } = facts.cpuShortage ?? {};
  const defaultLimit = defaultCpuLimitIn(causes.filter((cause) => subjectText(cause.object) === object));
  const higherLimit =
    defaultLimit &&
    `give ${object} a CPU limit above ${formatQuantity(fromMilli(Math.round(defaultLimit.cores * 1_000)))}, which is the default of LimitRange ${nameText(defaultLimit.of)}`;
  return [
    higherLimit ? fix("cpuLimit", higherLimit) : "",
    fix("spareReplicas", text),
    limitedBy === "nodes" ? fix("nodes") : "",
  ];
}

/** Only the causes during a shortage record the limit, but it also holds the pods back before and after. */
export function defaultCpuLimitIn(causes: RunCauses): CpuShortage["defaultLimit"] {
  return causes.flatMap(({ facts }) => facts?.cpuShortage?.defaultLimit ?? [])[0];
}

export function thenReplicate(first: Remedy, words: Words): Remedies {
  if (words.facts.replicas !== 1 || words.kind === "daemonset") return first;
  const second = secondReplica(words);
  return worded(`${first.text}; then ${textOf(second)}`, [first, second]);
}

export function secondReplica(words: Words): Remedies {
  if (words.kind === "daemonset")
    return [fix("unpin", `let ${words.object} run on more nodes`), fix("nodes")];
  if (words.kind === "pod")
    return fix("ownedPod", `replace ${words.object} with a Deployment of at least 2 replicas`);
  const [release] = productAdvice(words.facts, (product) => product.releaseVolume?.(words));
  if (release && (words.facts.holdsData || words.kind === "statefulset"))
    return [release, fix("replicatedStore")];
  const { replicasField } = words.facts;
  if (replicasField !== undefined) {
    const raise = `raise ${replicasField} to 2, or to 3 if it needs a quorum, and spread its pods over nodes and zones`;
    return [
      fix("replicas", raise),
      words.facts.holdsData || words.kind === "statefulset" ? ONE_POD_STORE : [],
    ];
  }
  if (words.facts.holdsData)
    return [replicate(words, `spread the copies over zones with ${SPREAD}`), ONE_POD_STORE];
  const text = `run at least 2 replicas of ${words.object}, and spread them over nodes and zones with ${SPREAD}${caveatOf(words)}`;
  return [fix("replicas", text), words.kind === "statefulset" ? ONE_POD_STORE : []];
}

function caveatOf({ kind, facts }: Words): string {
  // A second pod of a database has its own volume, so it does not help by itself.
  if (kind === "statefulset")
    return "; if it holds data, the application must also replicate it and fail over";
  return facts.runsAlone ? "; first check that two may run at once, which its rollout strategy avoids" : "";
}

/** The advice against evictions. */
export function protect(words: Words): Remedies {
  const { object, effect, facts } = words;
  if (facts.holdsData) return replicate(words, "protect the copies with a PodDisruptionBudget");
  const [budget] = (facts.eviction && "budgets" in facts.eviction && facts.eviction.budgets) || [];
  const keeps = `keeps ${effect === "overload" ? "enough pods" : "one pod"} Ready`;
  const limit = budget
    ? `tighten PodDisruptionBudget ${budgetText(budget)} so that it ${keeps}`
    : `give ${object} a PodDisruptionBudget that ${keeps}`;
  if (effect === "overload")
    return [fix("budget", `${limit}, and run spare replicas`), spareReplicas(words, "")];
  return fix("budget", (facts.replicas ?? 1) > 1 ? limit : `${limit}, which needs at least 2 replicas`);
}

/** The usual advice to run a second replica would split the data, or leave that pod without its volume. */
export function replicate({ object }: Words, then: string): Remedies {
  const text = `replicate the data of ${object} with failover and ${then}, or use a managed service; more replicas alone would not share the data`;
  // An operator replicates its store if it gets more replicas. For any other store, that fix says why it does not apply.
  return [fix("replicas", text), fix("replicatedStore")];
}

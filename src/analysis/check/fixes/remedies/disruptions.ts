/** Remedies for planned changes: disruption budgets for drains, and strategies for rollouts. */
import { valueAt } from "../../../../base/units/plain-data.js";
import type { Mapping } from "../../../../kube/read/operators/manifest.js";
import { isScalable } from "../../../../kube/rules/workload-kinds.js";
import { keyOfManifest } from "../edits.js";
import { whyNoOverlap, whyVolumeIsExclusive } from "../replication.js";
import type { Target } from "../targets.js";
import { ifChanged, type Remedy, type Step, selectorOf, setMembers } from "./remedy.js";

/** Lets a drain evict one pod at a time, through the existing budget or a new one. */
export const oneAtATime: Remedy = (target) => {
  const { budgets, manifests, workload, name } = target;
  const [budget] = budgets;
  if (!isScalable(workload)) return undefined;
  if (budget === undefined) return newBudget(target);
  if (budgets.length > 1) {
    const names = budgets.map(({ metadata }) => metadata.name).join(" and ");
    return {
      obstacle: `The budgets ${names} select the same pods of ${name}, and the API refuses to evict a pod that has more than one. Delete all but one.`,
    };
  }
  const source = manifests.editable("policy", budget);
  if (source === undefined) return undefined;
  const field = budget.minAvailable === undefined ? "maxUnavailable" : "minAvailable";
  const old = valueAt(source.manifest, ["spec", field]);
  return ifChanged({
    summary: `PodDisruptionBudget ${budget.metadata.name}: ${old === undefined ? "" : `${field} ${old} -> `}maxUnavailable 1`,
    edits: setMembers(source, ["spec"], { maxUnavailable: 1, minAvailable: undefined }),
  });
};

function newBudget(target: Target): Step | undefined {
  const { source, workload, neighbours } = target;
  if (source === undefined) return undefined;
  const taken = neighbours.flatMap(({ kind, metadata }) =>
    kind === "PodDisruptionBudget" ? [metadata.name] : [],
  );
  const name = [workload.metadata.name, `${workload.metadata.name}-${workload.kind.toLowerCase()}`].find(
    (one) => !taken.includes(one),
  );
  if (name === undefined) return undefined;
  const namespace = valueAt(source.manifest, ["metadata", "namespace"]);
  const manifest = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: namespace ? { name, namespace } : { name },
    spec: { maxUnavailable: 1, selector: selectorOf(target) },
  };
  return {
    summary: "a PodDisruptionBudget with maxUnavailable 1",
    edits: [{ op: "create", object: keyOfManifest(manifest), manifest, beside: source.key }],
  };
}

/** Starts a new pod before an old one stops. */
export const surgeFirst: Remedy = (target) => {
  const { workload } = target;
  if (workload.kind !== "Deployment") return undefined;
  const obstacle = whyNoOverlap(target);
  if (obstacle !== undefined) return { obstacle };
  const { strategy } = workload;
  if (strategy.type === "Recreate") {
    const caveat = "The old and the new version then run side by side during a rollout.";
    return withStrategy(target, "strategy Recreate -> RollingUpdate", { type: "RollingUpdate" }, caveat);
  }
  const canSurge = Object.values(strategy.maxSurge).some((amount) => amount > 0);
  return withLimits(target, canSurge ? { maxUnavailable: 0 } : { maxSurge: 1, maxUnavailable: 0 });
};

/** Stops one old pod if the new one needs its place. */
export const replaceOne: Remedy = (target) =>
  isRolling(target) ? withLimits(target, { maxUnavailable: 1 }) : undefined;

/** A surge pod that is waiting can block its own rollout, for example by using up a quota. */
export const replaceOneWithoutSurge: Remedy = (target) =>
  isRolling(target) ? withLimits(target, { maxSurge: 0, maxUnavailable: 1 }) : undefined;

/** The new pod can attach an exclusive volume only after the old one has gone. */
export const recreate: Remedy = (target) => {
  if (whyVolumeIsExclusive(target) === undefined) return undefined;
  const caveat = "Every rollout then stops the old pod before the new one starts.";
  return withStrategy(target, "strategy Recreate", { type: "Recreate", rollingUpdate: undefined }, caveat);
};

function isRolling({ workload }: Target): boolean {
  return (
    workload.kind === "Deployment" && workload.strategy.type === "RollingUpdate" && workload.replicas > 1
  );
}

function withLimits(target: Target, limits: Mapping): Step | undefined {
  const old = valueAt(target.source?.manifest, ["spec", "strategy", "rollingUpdate"]) as Mapping | undefined;
  const changed = Object.entries(limits)
    .filter(([field, value]) => old?.[field] !== value)
    .map(([field, value]) => `${field} ${old?.[field] ?? "25%"} -> ${value}`);
  return withStrategy(target, changed.join(", "), { rollingUpdate: { ...old, ...limits } });
}

function withStrategy(target: Target, summary: string, members: Mapping, caveat?: string): Step | undefined {
  const { source, workload, manager } = target;
  if (source === undefined || manager !== undefined || workload.kind !== "Deployment") return undefined;
  return ifChanged({ summary, edits: setMembers(source, ["spec", "strategy"], members), caveat });
}

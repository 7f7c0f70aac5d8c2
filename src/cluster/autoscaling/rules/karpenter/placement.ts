/** Tries one pod on one existing node or NodeClaim (ExistingNode.CanAdd and NodeClaim.CanAdd in Karpenter). */
import { formatQuantity, fromMilli, fromWhole } from "../../../../base/units/quantity.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { GPU_MILLI } from "../../../../kube/api/well-known.ts";
import type { HostPort } from "../../../../policies/framework/pod-info.ts";
import type { UsedPorts } from "../../../../policies/framework/ports.ts";
import { type Amounts, fits, minus, sumOf } from "./amounts.ts";
import { gpusAfter } from "./gpus.ts";
import { isLaunchable, unmetMinValues } from "./instance-types.ts";
import { untoleratedTaint } from "./pods.ts";
import {
  ANY_VALUE,
  conflictingKey,
  type LabelRequirements,
  narrowed,
  requirementsOf,
  requirementText,
} from "./requirements.ts";
import type { ExistingNode } from "./templates.ts";
import { domainsFor } from "./topology.ts";
import { TopologyGroup } from "./topology-group.ts";
import type { PlannedClaim, PodState, PodVolumes, Refusal } from "./types.ts";
import { exceedsVolumeLimits } from "./volumes.ts";

/** A pod with the preferences that it has not dropped yet. */
export interface Attempt {
  readonly pod: PodState;
  readonly spec: PodSpec;
  readonly requests: Amounts;
  readonly ports: readonly HostPort[];
  readonly requirements: LabelRequirements;
  /** The requirements without the preferred node affinity. */
  readonly strict: LabelRequirements;
  readonly groups: readonly TopologyGroup[];
}

export interface OpenClaim extends PlannedClaim {
  readonly ports: UsedPorts;
}

/** Most rejections are never shown, so their text is made on demand. */
export class Rejection {
  readonly reason: Refusal["reason"];
  readonly detail: () => string;

  constructor(reason: Refusal["reason"], detail: () => string) {
    this.reason = reason;
    this.detail = detail;
  }
}

/** Returns the node with the pod added, or undefined if the pod does not fit. */
export function addToNode(existing: ExistingNode, attempt: Attempt): ExistingNode | undefined {
  const { node, free, ports, attached } = existing;
  const { drivers } = attempt.pod.volumes;
  if (!fits(attempt.requests, free) || ports.conflicts(attempt.ports)) return undefined;
  if (untoleratedTaint(node.taints, attempt.spec) !== undefined) return undefined;
  if (exceedsVolumeLimits(node.volumeLimits, attached, attempt.pod)) return undefined;
  const freeGpuMilli = gpusAfter(node.allocatable, [attempt.pod], existing.freeGpuMilli);
  if (freeGpuMilli === undefined) return undefined;
  const added = withRequirements(existing.requirements, attempt, undefined, (requirements) => ({
    node,
    requirements,
    free: minus(free, attempt.requests),
    freeGpuMilli,
    ports: withPorts(ports, attempt),
    attached: drivers.size === 0 ? attached : new Map([...attached, ...drivers]),
  }));
  return added instanceof Rejection ? undefined : added;
}

/** Returns the NodeClaim with the pod added. With `mayRelax`, minValues is lowered to what the types offer. */
export function addToClaim(
  claim: OpenClaim,
  attempt: Attempt,
  wellKnown: ReadonlySet<string>,
  mayRelax: boolean,
): OpenClaim | Rejection {
  const taint = untoleratedTaint(claim.pool.object.taints, attempt.spec);
  if (taint !== undefined) {
    const value = taint.value === "" ? "" : `=${taint.value}`;
    return new Rejection("taint", () => `has the untolerated taint ${taint.key}${value}:${taint.effect}`);
  }
  if (claim.ports.conflicts(attempt.ports))
    return new Rejection("host-port", () => "runs a DaemonSet that uses the same host port");
  const requests = sumOf([claim.requests, attempt.requests]);
  return withRequirements(claim.requirements, attempt, wellKnown, (requirements) => {
    const instanceTypes = claim.instanceTypes.filter(
      (type) =>
        fits(requests, type.allocatable) &&
        (!(GPU_MILLI in requests) ||
          gpusAfter(type.allocatable, [...claim.pods, attempt.pod]) !== undefined) &&
        (requirements === claim.requirements || isLaunchable(type, requirements)),
    );
    if (instanceTypes.length === 0)
      return new Rejection("no-instance-type", () => noTypeText(claim, requirements, requests));
    const unmet = unmetMinValues(instanceTypes, requirements);
    if (unmet.length > 0 && !mayRelax)
      return new Rejection(
        "min-values",
        () => `would miss minValues for ${unmet.map(([key]) => key).join(", ")}`,
      );
    const lowered = unmet.map(
      ([key, minValues]) => [key, { ...(requirements.get(key) ?? ANY_VALUE), minValues }] as const,
    );
    return {
      pool: claim.pool,
      pods: [...claim.pods, attempt.pod],
      requests,
      requirements: unmet.length === 0 ? requirements : new Map([...requirements, ...lowered]),
      instanceTypes,
      isMinValuesRelaxed: claim.isMinValuesRelaxed || unmet.length > 0,
      ports: withPorts(claim.ports, attempt),
    };
  });
}

/** Narrows `base` by the pod's node requirements, volumes and topology, and passes the result to `finish`. */
function withRequirements<Result>(
  base: LabelRequirements,
  { pod, requirements, strict, groups }: Attempt,
  open: ReadonlySet<string> | undefined,
  finish: (requirements: LabelRequirements) => Result | Rejection,
): Result | Rejection {
  const narrow = (
    from: LabelRequirements,
    by: LabelRequirements,
    reason: Refusal["reason"],
    purpose = "",
  ) => {
    const key = conflictingKey(from, by, open);
    if (key === undefined) return narrowed(from, by);
    return new Rejection(
      reason,
      () => `does not give its nodes ${requirementText(key, by.get(key))}${purpose}`,
    );
  };
  const ofPod = narrow(base, requirements, "requirements");
  if (ofPod instanceof Rejection) return ofPod;
  const withVolumes = (terms: PodVolumes["terms"][number]): Result | Rejection => {
    const ofVolumes = narrow(ofPod, requirementsOf(terms), "requirements", ", which the pod's volume needs");
    if (ofVolumes instanceof Rejection) return ofVolumes;
    const domains = domainsFor(groups, pod, strict, ofVolumes);
    if (domains instanceof TopologyGroup) {
      const { kind, key } = domains.constraint;
      return new Rejection("topology", () => `has no ${key} that satisfies the ${kind} constraint`);
    }
    const all = narrow(ofVolumes, domains, "topology", ", which the pod's topology constraints need");
    return all instanceof Rejection ? all : finish(all);
  };
  let result = withVolumes(pod.volumes.terms[0] ?? []);
  for (const terms of pod.volumes.terms.slice(1))
    if (result instanceof Rejection) result = withVolumes(terms);
  return result;
}

function withPorts(used: UsedPorts, { ports }: Attempt): UsedPorts {
  if (ports.length === 0) return used;
  const all = used.clone();
  all.add(ports);
  return all;
}

function noTypeText(claim: OpenClaim, requirements: LabelRequirements, requests: Amounts): string {
  const allowed = claim.instanceTypes.filter((type) => isLaunchable(type, requirements));
  if (allowed.length === 0) {
    const added = [...requirements].filter(([key, one]) => one !== claim.requirements.get(key));
    return `has no available instance type with ${added.map(([key, one]) => requirementText(key, one)).join(", ")}`;
  }
  const all = Object.entries(requests).filter(([name]) => name !== "pods");
  const short = all.filter(([name, amount]) =>
    allowed.every(({ allocatable }) => (allocatable[name] ?? 0) < amount),
  );
  const amounts = (short.length > 0 ? short : all).map(
    ([name, amount]) => `${name} ${formatQuantity(name === "cpu" ? fromMilli(amount) : fromWhole(amount))}`,
  );
  const daemons = claim.requests.pods === undefined ? "" : ", including the DaemonSets";
  return `has no available instance type that can hold ${amounts.join(" and ")}${daemons}`;
}

/**
 * Raises the requests and limits of containers. The work and the memory of the pods stay as the scenario states them, so this
 * does not make the question easier, as a lower request would.
 */

import { valueAt } from "../../../base/units/plain-data.ts";
import {
  formatQuantity,
  fromMilli,
  parseQuantity,
  type Quantity,
  wholeValue,
} from "../../../base/units/quantity.ts";
import { quantityOf } from "../../../scenario/scalars.ts";
import { defaultCpuLimitIn } from "../../list/pods.ts";
import { holdsData } from "../../manifests/replication.ts";
import { ifChanged, itemsAt, type Remedy, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { ofWorkload } from "../workloads.ts";

type Resource = "cpu" | "memory" | "ephemeral-storage";
type Bound = "requests" | "limits";

const MIB = 2 ** 20;
/** A pod that is killed at its limit has not shown its whole use, so the second step is a large one. */
const HEADROOM_FACTORS = [1.25, 2];
const CPU_FACTORS = [2n, 4n];
/** The requests of a container that has none. They are those of a small sidecar. */
const ASSUMED_REQUESTS: Readonly<Record<string, string>> = { cpu: "100m", memory: "128Mi" };

/** A pod without a limit that keeps growing is then killed by itself, before its node runs out. */
function resourceLimit(situation: Situation): ReturnType<Proposal> {
  const { root } = situation;
  if (root?.kind !== "shortage" || root.holder === undefined) return undefined;
  const { requestBytes, usedBytes } = root.holder;
  const limit = mebibytes(Math.max(requestBytes, usedBytes / 2));
  const cost = "The pods are then killed whenever they reach that limit.";
  const limiting = raising(root.resource, { limits: (old) => old ?? quantityOf(limit) }, cost);
  return ofWorkload((target, context) => {
    const change = limiting(target, context);
    // The limit is below the use that the run has shown, and only the owner knows whether that is a leak.
    const question = {
      text: `Does ${target.name} need less than ${limit} of ${root.resource} when it works correctly?`,
      objection: holdsData(target) ? "It holds data, and each kill interrupts its writes." : undefined,
    };
    return change && "edits" in change ? { ...change, question } : change;
  })(situation);
}

const HIGHER_CPU_REQUEST = eachOf(
  ...CPU_FACTORS.map((factor) =>
    ofWorkload(
      raising(
        "cpu",
        { requests: (old) => (old ?? fromMilli(500)) * factor },
        "Fewer pods then fit on a node.",
      ),
    ),
  ),
);

export const FIXES = defineFixes({
  enoughResources: { rank: RANK.setting, alternatives: eachOf(...HEADROOM_FACTORS.map(coveringUse)) },
  resourceLimit: { rank: RANK.setting, alternatives: [[resourceLimit]] },
  cpuLimit: { rank: RANK.setting, alternatives: eachOf(...CPU_FACTORS.map(raisingCpuLimit)) },
  cpuRequest: { rank: RANK.setting, alternatives: HIGHER_CPU_REQUEST },
  missingRequests: { rank: RANK.setting, alternatives: [[missingRequests]] },
});

function missingRequests(situation: Situation): ReturnType<Proposal> {
  const { root } = situation;
  const wanted = Object.entries(ASSUMED_REQUESTS).filter(
    ([name]) => root?.kind !== "noRequest" || name === root.resource,
  );
  const amounts = wanted.map(([name, amount]) => `${amount} of ${name}`).join(" and ");
  const change = ofWorkload(({ source, name: workloadName, paths: { pod } }) => {
    if (source === undefined || pod === undefined) return undefined;
    const edits = ["initContainers", "containers"].flatMap((list) =>
      itemsAt(source.manifest, [...pod, list]).flatMap(({ resources }, index) => {
        // A request defaults to the limit.
        const lacking = wanted.filter(([name]) =>
          ["requests", "limits"].every((bound) => valueAt(resources, [bound, name]) === undefined),
        );
        return setMembers(
          source,
          [...pod, list, index, "resources", "requests"],
          Object.fromEntries(lacking),
        );
      }),
    );
    return ifChanged({
      summary: "a request for every container",
      edits,
      caveat: "Fewer pods then fit on a node.",
      question: {
        text: `Does each such container of ${workloadName} use about ${amounts}?`,
        detail: "An autoscaler measures the utilization against the request.",
      },
    });
  })(situation);
  return change && "edits" in change
    ? { ...change, assumes: `a container without a request needs ${amounts}` }
    : change;
}

function coveringUse(factor: number): Proposal {
  return (situation) => {
    const { root } = situation;
    if (root?.kind !== "shortage" || root.holder === undefined || root.limit?.field === "emptyDir.sizeLimit")
      return undefined;
    const needed = quantityOf(mebibytes(factor * root.holder.usedBytes));
    return ofWorkload(raising(root.resource, { requests: () => needed }, "Fewer pods then fit on a node."))(
      situation,
    );
  };
}

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / MIB)}Mi`;
}

/** It changes the container that requests the most. A limit follows a request that would exceed it. */
function raising(
  resource: Resource,
  changes: Partial<Record<Bound, (old: Quantity | undefined) => Quantity | undefined>>,
  caveat: string,
): Remedy {
  return ({ source, paths: { pod } }) => {
    if (source === undefined || pod === undefined) return undefined;
    const [largest] = itemsAt(source.manifest, [...pod, "containers"])
      .map(({ resources }, index) => {
        const [requests, limits] = ["requests", "limits"].map((bound) =>
          parseQuantity(String(valueAt(resources, [bound, resource]))),
        );
        return { index, resources, requests: requests ?? limits, limits };
      })
      .sort((a, b) => Number((b.requests ?? 0n) - (a.requests ?? 0n)));
    if (largest === undefined) return undefined;
    const request = changes.requests?.(largest.requests);
    const wanted = {
      requests: request,
      limits: changes.limits?.(largest.limits) ?? (largest.limits && request),
    };
    const raised = (["requests", "limits"] as const).flatMap((bound) => {
      const amount = wanted[bound];
      if (amount === undefined || amount <= (largest[bound] ?? 0n)) return [];
      return {
        bound,
        old: valueAt(largest.resources, [bound, resource]) ?? "none",
        text: quantityText(resource, amount),
      };
    });
    return ifChanged({
      summary: raised.map(({ bound, old, text }) => `${bound}.${resource} ${old} -> ${text}`).join(", "),
      edits: raised.flatMap(({ bound, text }) =>
        setMembers(source, [...pod, "containers", largest.index, "resources", bound], { [resource]: text }),
      ),
      caveat,
      question: undefined,
    });
  };
}

/** A container without a limit in its manifest can have the default of a LimitRange. */
function raisingCpuLimit(factor: bigint): Proposal {
  return (situation) => {
    const { causes } = situation.run;
    const { cores } = defaultCpuLimitIn(causes.filter(({ object }) => object === situation.subject)) ?? {};
    const byDefault = cores === undefined ? undefined : fromMilli(Math.round(cores * 1_000));
    const limits = (written: Quantity | undefined): Quantity | undefined => {
      const old = written ?? byDefault;
      return old && old * factor;
    };
    const caveat = "The pods can then take more CPU from their neighbours.";
    return ofWorkload(raising("cpu", { limits }, caveat))(situation);
  };
}

function quantityText(resource: Resource, amount: Quantity): string {
  return resource === "cpu" ? formatQuantity(amount) : mebibytes(wholeValue(amount));
}

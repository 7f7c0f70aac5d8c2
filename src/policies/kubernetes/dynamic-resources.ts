import { isAtLeast } from "../../kube/api/version.ts";
import type { Allocation } from "../devices/allocator.ts";
import type { PodClaim } from "../devices/catalog.ts";
import type { DeviceState } from "../devices/device-state.ts";
import { reaches } from "../devices/pools.ts";
import type { QueueEvent } from "../framework/cluster-events.ts";
import { type Rejection, unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginContext, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { PostFilterResult } from "../framework/post-filter.ts";
import { SKIP } from "../framework/skip.ts";
import type { SchedulerView } from "../framework/view.ts";

const NAME = "DynamicResources";

const FAILED_SEARCHES = {
  unavailable: unresolvable(NAME, { code: "devices", reason: "cannot allocate all claims" }),
  invalidPools: unresolvable(NAME, { code: "devices", reason: "invalid resource pools were encountered" }),
  timedOut: unresolvable(NAME, { code: "devices", reason: "timed out trying to allocate devices" }),
};
const NOT_ON_NODE = unresolvable(NAME, {
  code: "devicesElsewhere",
  reason: "resourceclaim not available on the node",
});

const NOTHING_TO_DEALLOCATE: PostFilterResult = { kind: "idle", message: "no new claims to deallocate" };
const STILL_NOT_SCHEDULABLE: PostFilterResult = { kind: "idle", message: "still not schedulable" };
/**
 * The error that the plugin's PostFilter returns if its PreFilter did not run, so that its state is missing
 * (framework.ErrNotFound). Preemption then does not run.
 */
const NO_STATE: PostFilterResult = { kind: "failed", message: "not found" };

/** The most alternatives of one request (FirstAvailableDeviceRequestMaxSize), and the score of the first one. */
const ALTERNATIVES_MAX = 8;

/**
 * DynamicResources rejects nodes on which the pod's device claims cannot be allocated. Its rejections are
 * unresolvable, so no pod is preempted for a device. Since v1.35 it prefers the nodes that can satisfy earlier
 * alternatives of `firstAvailable` requests. The devices are allocated when the pod is added to the scheduler cache.
 */
export const dynamicResources: PluginFactory = {
  name: NAME,
  description:
    "Rejects nodes without free devices for the pod's claims, and prefers earlier alternatives (since 1.35).",
  origin: "kubernetes",
  create: (_args, context) => create(context),
};

function create({ cache, kubernetesVersion }: PluginContext): Plugin<readonly PodClaim[]> {
  const scoring = { score, normalizer: "byMax" } as const;
  return {
    name: NAME,
    dependsOn: "cluster",
    preEnqueue(pod) {
      const missing =
        pod.shape.resourceClaims.length === 0 ? undefined : cache?.devices?.catalog.claimsOf(pod).missing;
      return missing === undefined ? undefined : unresolvable(NAME, { code: "deviceClaim", reason: missing });
    },
    preFilter({ devices }, pod) {
      if (devices?.isNeededBy(pod.shape) !== true) return SKIP;
      const { claims, missing = missingClass(devices, claims) } = devices.catalog.claimsOf(pod);
      return missing === undefined
        ? { kind: "state", state: claims }
        : { kind: "reject", rejection: unresolvable(NAME, { code: "deviceClaim", reason: missing }) };
    },
    filter(view, pod, node, claims) {
      const result = allocationsOn(view, pod, node, claims);
      return "plugin" in result ? result : undefined;
    },
    ...(isAtLeast(kubernetesVersion, "1.35") && scoring),
    postFilter({ refusedAsWhole, view }, pod, rejections) {
      if (view.devices?.isNeededBy(pod.shape) !== true)
        return refusedAsWhole ? NO_STATE : NOTHING_TO_DEALLOCATE;
      if (!refusedAsWhole) return STILL_NOT_SCHEDULABLE;
      return rejections.values().next().value?.plugin === NAME ? NOTHING_TO_DEALLOCATE : NO_STATE;
    },
    // A pod without claims passes everywhere and scores 0. Other pods are left to the reference scan.
    grouped: { begin: (groups, pod) => groups.cache.devices?.isNeededBy(pod.shape) !== true, score() {} },
    requeueOn: ["NodeAdd", "NodeLabelUpdate", "NodeAllocatableUpdate", "AssignedPodAdd", "AssignedPodDelete"],
    queueingHint: (pod, event) => mayChangeClaims(cache?.devices, pod, event),
  };
}

function missingClass(devices: DeviceState, claims: readonly PodClaim[]): string | undefined {
  const request = devices
    .unallocated(claims)
    .flatMap(({ spec }) => spec.requests.flatMap(({ alternatives }) => alternatives))
    .find(({ deviceClassName }) => !devices.catalog.classes.has(deviceClassName));
  return request && `request ${request.name}: device class ${request.deviceClassName} does not exist`;
}

type ClaimAllocations = readonly { readonly claim: PodClaim; readonly allocation: Allocation }[];

/** Returns the allocation that each claim has or would get on the node, or why the node is rejected. */
function allocationsOn(
  view: SchedulerView,
  pod: PodInfo,
  node: number,
  own: readonly PodClaim[],
): ClaimAllocations | Rejection {
  const { devices } = view;
  if (devices === undefined) return [];
  const info = view.node(node);
  const claims = devices.withExtendedClaim(own, pod, node);
  const open = devices.unallocated(claims);
  const outcome = devices.search(open, info);
  if (outcome.kind === "error") {
    const reason = `running "${NAME}" filter plugin: claim ${open[outcome.claim]?.name}${outcome.text}`;
    return { ...unresolvable(NAME, { code: "other", reason }), isError: true };
  }
  if (outcome.kind !== "allocated") return FAILED_SEARCHES[outcome.kind];
  const all = claims.flatMap((claim) => {
    const allocation = devices.allocationOf(claim) ?? outcome.allocations[open.indexOf(claim)];
    return allocation === undefined ? [] : [{ claim, allocation }];
  });
  return all.every(({ allocation }) => reaches(allocation, info)) ? all : NOT_ON_NODE;
}

function score(view: SchedulerView, pod: PodInfo, node: number): number {
  if (view.devices === undefined || pod.shape.resourceClaims.length === 0) return 0;
  const result = allocationsOn(view, pod, node, view.devices.catalog.claimsOf(pod).claims);
  let sum = 0;
  for (const { claim, allocation } of "plugin" in result ? [] : result) {
    for (const request of claim.spec.requests) {
      const chosen = request.alternatives.findIndex(
        ({ name }) => name !== request.name && allocation.devices.some((device) => device.request === name),
      );
      if (chosen >= 0) sum += Math.max(0, ALTERNATIVES_MAX - chosen);
    }
  }
  return sum;
}

/**
 * kube-scheduler watches the claims themselves. Here a claim changes together with its pods: a deleted pod may
 * release devices, and an added pod may allocate a claim that it shares with the waiting pod.
 */
function mayChangeClaims(devices: DeviceState | undefined, { shape }: PodInfo, event: QueueEvent): boolean {
  if (event.kind === "AssignedPodDelete") return devices?.isNeededBy(event.pod.shape) === true;
  if (event.kind !== "AssignedPodAdd") return true;
  const added = event.pod.shape;
  return (
    added.namespace === shape.namespace &&
    shape.resourceClaims.some(
      (own) =>
        own.source === "ResourceClaim" &&
        added.resourceClaims.some(({ sourceName }) => sourceName === own.sourceName),
    )
  );
}

import { present } from "../../base/assert.ts";
import { resolvable, unresolvable } from "../framework/decision.ts";
import { observePods } from "../framework/observe-pods.ts";
import type { PluginFactory, QueuedPod } from "../framework/plugin.ts";
import type { PodGroupInfo, PodInfo } from "../framework/pod-info.ts";

/**
 * If at most this fraction of a PodGroup's `minMember` still needs a node, one unschedulable pod does not
 * make the others release their nodes (as in the upstream plugin's PostFilter).
 */
const TOLERATED_MISSING_FRACTION = 0.1;

/** The default of CoschedulingArgs.permitWaitingTimeSeconds. */
const TIMEOUT_SECONDS = 60;

/**
 * Gang scheduling as in scheduler-plugins (pkg/coscheduling). The pods of a PodGroup keep their nodes and
 * wait until `minMember` of them have one, and are then all bound. The waiting pods release their nodes if
 * the timeout expires, or if one pod finds no node while more than 10 % of `minMember` is still missing.
 */
export const coscheduling: PluginFactory = {
  name: "Coscheduling",
  description: "Schedules the pods of a PodGroup together or not at all (gang scheduling).",
  origin: "research",
  ordersQueue: true,
  args: { permitWaitingTimeSeconds: { default: TIMEOUT_SECONDS, min: 0 } },
  create: (args, { cache, now = () => 0 }) => {
    const groups = new Groups();
    observePods(present(cache, "Coscheduling has access to the scheduler cache"), {
      pod: (pod, delta) => groups.placed(pod, delta),
    });
    const timeoutUs = timeoutOf(args) ?? TIMEOUT_SECONDS * 1_000_000;
    return {
      name: "Coscheduling",
      dependsOn: "cluster",
      queueSort: (a, b) => compareGroups(a, b, groups),
      preEnqueue: (pod) => {
        groups.addMember(pod);
        return undefined;
      },
      preFilter: (_, pod) => {
        const podGroup = groupOf(pod);
        if (podGroup === undefined) return { kind: "skip" };
        // Upstream rejects such a pod only at Permit, after it has held a node for a moment.
        if (podGroup.isMissing === true) {
          const reason = `PodGroup ${podGroup.key} not found`;
          return { kind: "reject", rejection: unresolvable("Coscheduling", { code: "podGroup", reason }) };
        }
        const members = groups.of(podGroup.key).members.size;
        if (members >= podGroup.minMember) return { kind: "skip" };
        const reason = `cannot find enough sibling pods, current pods number: ${members}, minMember of group: ${podGroup.minMember}`;
        return { kind: "reject", rejection: resolvable("Coscheduling", { code: "podGroup", reason }) };
      },
      permit: (pod) => {
        const podGroup = groupOf(pod);
        if (podGroup === undefined) return { kind: "allow", others: [] };
        const { placed, waiting } = groups.of(podGroup.key);
        if (placed < podGroup.minMember) {
          waiting.add(pod);
          return { kind: "wait", atMostUs: podGroup.timeoutUs ?? timeoutUs };
        }
        const others = [...waiting];
        waiting.clear();
        return { kind: "allow", others };
      },
      giveUp: (pod, why) => {
        const podGroup = groupOf(pod);
        if (podGroup === undefined) return [];
        const { placed, waiting } = groups.of(podGroup.key);
        waiting.delete(pod);
        const missing = podGroup.minMember - placed;
        if (why === "refused" && missing <= TOLERATED_MISSING_FRACTION * podGroup.minMember) return [];
        if (why === "refused") groups.failed(podGroup.key, now());
        const others = [...waiting];
        waiting.clear();
        return others;
      },
      forget: (pod) => groups.removeMember(pod),
    };
  },
};

interface Group {
  /** The ids of the group's existing pods, assigned or not. */
  readonly members: Set<number>;
  /** The number of the group's pods that have a node, including those that are waiting in Permit. */
  placed: number;
  readonly waiting: Set<PodInfo>;
  /** When the group last failed to schedule, on the time scale of the groups' creation times. */
  failedUs?: number;
}

/** Returns the pod's PodGroup, unless that is a gang, which the scheduler handles without this plugin. */
function groupOf({ shape: { podGroup } }: PodInfo): PodGroupInfo | undefined {
  return podGroup?.gang === undefined ? podGroup : undefined;
}

class Groups {
  readonly #groups = new Map<string, Group>();
  /** The latest creation time of a group. In a snapshot, the run starts after it. */
  #startUs = 0;

  of(key: string): Group {
    return this.#groups.getOrInsertComputed(key, () => ({
      members: new Set(),
      placed: 0,
      waiting: new Set(),
    }));
  }

  addMember(pod: PodInfo): void {
    const podGroup = groupOf(pod);
    if (podGroup === undefined) return;
    this.of(podGroup.key).members.add(pod.id);
    this.#startUs = Math.max(this.#startUs, podGroup.createdUs);
  }

  failed(key: string, nowUs: number): void {
    this.of(key).failedUs = this.#startUs + nowUs;
  }

  /** Returns the time by which the pod is queued (GetCreationTimestamp). */
  queueTimeUs({ pod, timestampUs }: QueuedPod): number {
    const podGroup = groupOf(pod);
    if (podGroup === undefined || podGroup.isMissing === true) return timestampUs;
    return this.#groups.get(podGroup.key)?.failedUs ?? podGroup.createdUs;
  }

  placed(pod: PodInfo, delta: 1 | -1): void {
    const podGroup = groupOf(pod);
    if (podGroup === undefined) return;
    this.addMember(pod);
    this.of(podGroup.key).placed += delta;
  }

  removeMember({ id, shape }: PodInfo): void {
    if (shape.podGroup !== undefined) this.of(shape.podGroup.key).members.delete(id);
  }
}

/**
 * Orders the queue by descending priority, then by the PodGroup's last failure or its creation (or the queue timestamp of a
 * pod without a group), and then by name. This tends to keep a group's pods together (Less in the upstream
 * plugin).
 */
function compareGroups(a: QueuedPod, b: QueuedPod, groups: Groups): number {
  const older = groups.queueTimeUs(a) - groups.queueTimeUs(b);
  return b.pod.shape.priority - a.pod.shape.priority || older || compareNames(a.pod, b.pod);
}

function compareNames(a: PodInfo, b: PodInfo): number {
  const [left, right] = [a, b].map(({ name, shape }) => `${shape.namespace}/${name}`) as [string, string];
  return left < right ? -1 : left > right ? 1 : a.id - b.id;
}

function timeoutOf(args: unknown): number | undefined {
  if (typeof args !== "object" || args === null || !("permitWaitingTimeSeconds" in args)) return undefined;
  const seconds = args.permitWaitingTimeSeconds;
  return typeof seconds === "number" ? seconds * 1_000_000 : undefined;
}

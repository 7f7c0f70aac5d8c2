import { present } from "../../base/assert.js";
import { observePods } from "../framework/observe-pods.js";
import type { PluginFactory, PodInfo, QueuedPod } from "../framework/types.js";

/**
 * If at most this fraction of a PodGroup's `minMember` still needs a node, one unschedulable pod does not
 * make the others release their nodes (as in the upstream plugin's PostFilter).
 */
const TOLERATED_MISSING_FRACTION = 0.1;

/** The default of CoschedulingArgs.permitWaitingTimeSeconds. */
const TIMEOUT_US = 60_000_000;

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
  create: (args, { cache }) => {
    const groups = new Groups();
    observePods(present(cache, "Coscheduling has access to the scheduler cache"), {
      pod: (pod, delta) => groups.placed(pod, delta),
    });
    const timeoutUs = timeoutOf(args) ?? TIMEOUT_US;
    return {
      name: "Coscheduling",
      dependsOn: "cluster",
      queueSort: compareGroups,
      preEnqueue: (pod) => {
        groups.addMember(pod);
        return undefined;
      },
      preFilter: (_, pod) => {
        const { podGroup } = pod.shape;
        if (podGroup === undefined) return { kind: "skip" };
        const members = groups.of(podGroup.key).members.size;
        if (members >= podGroup.minMember) return { kind: "skip" };
        const reason = `cannot find enough sibling pods, current pods number: ${members}, minMember of group: ${podGroup.minMember}`;
        return {
          kind: "reject",
          rejection: { plugin: "Coscheduling", code: "Unschedulable", reasons: [reason] },
        };
      },
      permit: (pod) => {
        const { podGroup } = pod.shape;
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
        const { podGroup } = pod.shape;
        if (podGroup === undefined) return [];
        const { placed, waiting } = groups.of(podGroup.key);
        waiting.delete(pod);
        const missing = podGroup.minMember - placed;
        if (why === "refused" && missing <= TOLERATED_MISSING_FRACTION * podGroup.minMember) return [];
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
}

class Groups {
  readonly #groups = new Map<string, Group>();

  of(key: string): Group {
    let group = this.#groups.get(key);
    if (group === undefined) {
      group = { members: new Set(), placed: 0, waiting: new Set() };
      this.#groups.set(key, group);
    }
    return group;
  }

  addMember({ id, shape }: PodInfo): void {
    if (shape.podGroup !== undefined) this.of(shape.podGroup.key).members.add(id);
  }

  placed(pod: PodInfo, delta: 1 | -1): void {
    const { podGroup } = pod.shape;
    if (podGroup === undefined) return;
    this.addMember(pod);
    this.of(podGroup.key).placed += delta;
  }

  removeMember({ id, shape }: PodInfo): void {
    if (shape.podGroup !== undefined) this.of(shape.podGroup.key).members.delete(id);
  }
}

/**
 * Orders the queue by descending priority, then by the PodGroup's creation time (or the queue timestamp of a
 * pod without a group), and then by name. This tends to keep a group's pods together (Less in the upstream
 * plugin).
 */
function compareGroups(a: QueuedPod, b: QueuedPod): number {
  const older = createdUs(a) - createdUs(b);
  return b.pod.shape.priority - a.pod.shape.priority || older || compareNames(a.pod, b.pod);
}

function createdUs({ pod, timestampUs }: QueuedPod): number {
  return pod.shape.podGroup?.createdUs ?? timestampUs;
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

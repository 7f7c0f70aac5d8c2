import { present } from "../../base/assert.js";
import { followPods } from "../framework/follow-pods.js";
import type { PluginFactory, PodInfo, QueuedPod } from "../framework/types.js";

/** Of the whole group, so that its last pods may still find room (PostFilter). */
const GAP_FORGIVEN = 0.1;

/** CoschedulingArgs.permitWaitingTimeSeconds */
const TIMEOUT_US = 60_000_000;

/**
 * Gang scheduling as the plugin of scheduler-plugins does it (pkg/coscheduling): pods of a PodGroup keep their nodes and wait until
 * `minMember` of them have one, then all are bound. When one finds none, or the time is over, all give theirs back.
 */
export const coscheduling: PluginFactory = {
  name: "Coscheduling",
  description: "Starts the pods of a PodGroup together, or none of them.",
  origin: "research",
  ordersQueue: true,
  create: (args, { cache }) => {
    const groups = new Groups();
    followPods(present(cache, "who starts groups sees the cluster"), {
      pod: (pod, by) => groups.placed(pod, by),
    });
    const timeoutUs = timeoutOf(args) ?? TIMEOUT_US;
    return {
      name: "Coscheduling",
      dependsOn: "cluster",
      queueSort: compareGroups,
      preEnqueue: (pod) => {
        groups.member(pod);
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
        if (why === "refused" && missing <= GAP_FORGIVEN * podGroup.minMember) return [];
        const others = [...waiting];
        waiting.clear();
        return others;
      },
      forget: (pod) => groups.gone(pod),
    };
  },
};

interface Group {
  /** Pods that there are, with a node or without. */
  readonly members: Set<number>;
  /** Pods on live nodes, those that wait there for the others included. */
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

  member({ id, shape }: PodInfo): void {
    if (shape.podGroup !== undefined) this.of(shape.podGroup.key).members.add(id);
  }

  placed(pod: PodInfo, by: 1 | -1): void {
    const { podGroup } = pod.shape;
    if (podGroup === undefined) return;
    this.member(pod);
    this.of(podGroup.key).placed += by;
  }

  gone({ id, shape }: PodInfo): void {
    if (shape.podGroup !== undefined) this.of(shape.podGroup.key).members.delete(id);
  }
}

/** Higher priority first, then the older group or pod, then by name, which keeps a group together (Less). */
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

/** Finds what happened to each lost pod and its replacement. Simulated and real clusters go through the same rules. */
import { type Micros, SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { BEGIN, type Observation, type PodStageKind, stageId } from "./stages.ts";

/** Kubernetes truncates most timestamps to whole seconds. */
export const TIMESTAMP_US = SECOND;

export interface Moment {
  readonly atUs: Micros;
  readonly source: string;
  /** Set if the change happened at this time or earlier, as with the last of several merged events. */
  readonly isUpperBound?: boolean;
}

export type PodChange =
  /** The scenario's snapshot has the pod. */
  | "listedBefore"
  /** The later snapshot has it, and it is not being deleted. */
  | "listedAfter"
  | "created"
  | "scheduled"
  | "attached"
  /** Its volume could not be attached, for example because another node still had it. */
  | "attachFailed"
  | "started"
  | "ready"
  | "nodeNotReady"
  | "evicted"
  | "preempted"
  /** Its own controller deleted it, in a rollout or a scale-down. */
  | "scaledDown"
  | "unhealthy"
  /** It crashed, or its image, sandbox or mounts failed. */
  | "failing";

export interface PodTransition extends Moment {
  /** `NAMESPACE/NAME` */
  readonly pod: string;
  readonly change: PodChange;
  readonly uid?: string | undefined;
  readonly node?: string | undefined;
  readonly container?: string | undefined;
  /** The UID or name of the pod that preempted it. */
  readonly by?: string | undefined;
  /** Whether a NoExecute taint evicted it. */
  readonly byTaint?: boolean;
}

export interface PodHistory {
  readonly pod: string;
  readonly workload: string;
  /** Pods with the same owner can replace each other. */
  readonly owner: string;
  uid: string | undefined;
  node: string | undefined;
  readonly before: Set<PodChange>;
  /** The first change of each kind since the drill began. For `started`, it is that of the last container. */
  readonly since: Partial<Record<PodChange, PodTransition>>;
  readonly containers: Set<string | undefined>;
}

export interface AffectedNode {
  readonly name: string;
  readonly isDrained: boolean;
  /** When it was marked NotReady, or cordoned. */
  readonly out: Moment;
  readonly back: Moment | undefined;
  /** When it got the NoExecute taint, which only a simulated run shows. */
  readonly tainted?: Moment | undefined;
}

export interface PodLoss {
  readonly lost: PodHistory;
  /** It is undefined for a pod that was preempted elsewhere. */
  readonly node: AffectedNode | undefined;
  readonly evicted: Moment | undefined;
  /** It is the lost pod itself if that stayed on its node. */
  readonly successor: PodHistory | undefined;
  readonly index: number;
}

/** A StatefulSet reuses its pods' names, and some events have no UID, so the order of the changes separates pods too. */
export function podHistories(
  transitions: readonly PodTransition[],
  ownersOf: (pod: string) => Pick<PodHistory, "workload" | "owner">,
): PodHistory[] {
  const inOrder = transitions.toSorted((a, b) => a.atUs - b.atUs);
  return [...Map.groupBy(inOrder, ({ pod }) => pod)].flatMap(([pod, own]) => {
    const histories: PodHistory[] = [];
    for (const transition of own) {
      const { uid, node } = transition;
      let history = histories.find((one) => uid && one.uid === uid) ?? histories.at(-1);
      if (history === undefined || isOfNextPod(transition, history)) {
        history = { pod, ...ownersOf(pod), uid, node, before: new Set(), since: {}, containers: new Set() };
        histories.push(history);
      }
      record(history, transition);
    }
    return histories.filter(({ before, since }) => !before.has("evicted") || since.nodeNotReady);
  });
}

function isOfNextPod({ uid, change, atUs }: PodTransition, history: PodHistory): boolean {
  if (uid && history.uid) return uid !== history.uid;
  if (change !== "created" && change !== "scheduled") return false;
  const { before, since } = history;
  return before.has("evicted") || since.evicted !== undefined || (atUs >= 0 && !isNew(history));
}

function record(history: PodHistory, transition: PodTransition): void {
  const { change, atUs, container } = transition;
  history.uid ??= transition.uid;
  history.node ??= transition.node;
  if (atUs <= -TIMESTAMP_US) history.before.add(change);
  else if (change === "started" && !history.containers.has(container)) {
    history.containers.add(container);
    history.since.started = transition;
  } else history.since[change] ??= transition;
}

export function isNew({ since }: PodHistory): boolean {
  return (since.created ?? since.scheduled) !== undefined;
}

/** Pairs the pods that the nodes lost, and those that their replacements preempted, with their successors. */
export function podLosses(histories: readonly PodHistory[], nodes: readonly AffectedNode[]): PodLoss[] {
  const nodesByName = new Map(nodes.map((node) => [node.name, node]));
  const hasSnapshot = histories.some(({ since }) => since.listedAfter);
  const onNodes = histories.flatMap((lost) => {
    const { since, before } = lost;
    const node = nodesByName.get(lost.node ?? "");
    if (node === undefined) return [];
    const meanwhile = (one?: Moment) => (one && one.atUs < (node.back?.atUs ?? Infinity) ? one : undefined);
    const evicted = meanwhile(since.evicted);
    const wasThere = before.has("listedBefore");
    const isLost = node.isDrained
      ? wasThere && hasSnapshot && !since.listedAfter && !since.evicted
      : wasThere || meanwhile(since.nodeNotReady);
    return evicted || isLost ? [{ lost, node, evicted }] : [];
  });
  const direct = withSuccessors(onNodes, histories);
  const preemptors = new Set(direct.flatMap(({ successor }) => [successor?.uid, successor?.pod]));
  const victims = histories.flatMap((lost) => {
    const { preempted: evicted } = lost.since;
    const counts = evicted && (evicted.by === undefined || preemptors.has(evicted.by));
    return counts && !onNodes.some((one) => one.lost === lost) ? [{ lost, node: undefined, evicted }] : [];
  });
  return withSuccessors([...onNodes, ...victims], histories);
}

/** The kubelet can report that it stops a pod this long after the controller has replaced the pod. */
const KUBELET_LAG_US = 5 * SECOND;

function withSuccessors(
  losses: readonly Omit<PodLoss, "successor" | "index">[],
  histories: readonly PodHistory[],
): PodLoss[] {
  const timeOf = (moment?: Moment): Micros => moment?.atUs ?? Number.MAX_SAFE_INTEGER;
  const bornUs = ({ since }: PodHistory): Micros => timeOf(since.created ?? since.scheduled);
  const newPods = histories
    .filter(isNew)
    .sort((a, b) => bornUs(a) - bornUs(b) || timeOf(a.since.scheduled) - timeOf(b.since.scheduled));
  const unpaired = Map.groupBy(newPods, ({ owner }) => owner);
  const inOrder = losses.toSorted(
    (a, b) => timeOf(a.evicted) - timeOf(b.evicted) || timeOf(a.node?.back) - timeOf(b.node?.back),
  );
  return [...Map.groupBy(inOrder, ({ lost }) => lost.workload).values()].flatMap((own) =>
    own.map((loss, index) => {
      const { lost, evicted } = loss;
      if (!evicted && (lost.since.started || lost.since.ready || lost.since.listedAfter))
        return { ...loss, index, successor: lost };
      const free = unpaired.get(lost.owner) ?? [];
      const earliestUs = (exactUs(evicted) ?? 0) - KUBELET_LAG_US;
      const found = free.findIndex((one) => one !== lost && bornUs(one) >= earliestUs);
      return { ...loss, index, successor: found < 0 ? undefined : free.splice(found, 1)[0] };
    }),
  );
}

export function exactUs(moment: Moment | undefined): Micros | undefined {
  return moment === undefined || moment.isUpperBound ? undefined : Math.max(0, moment.atUs);
}

/** Returns the stages of the nodes and pods. Those without evidence have no time. */
export function clusterStages(nodes: readonly AffectedNode[], losses: readonly PodLoss[]): Observation[] {
  const failed = nodes.filter(({ isDrained }) => !isDrained).sort((a, b) => a.out.atUs - b.out.atUs);
  const detections = failed.map(
    ({ name, out }, index): Observation => ({
      id: stageId("detection", "", index),
      kind: "detection",
      of: "",
      text: index === 0 ? "to detect the loss of a node" : `to detect the loss of node ${index + 1}`,
      after: index === 0 ? BEGIN : "detection",
      index,
      object: name,
      ...timed(out),
    }),
  );
  const [back] = failed.flatMap((node) => node.back ?? []).sort((a, b) => a.atUs - b.atUs);
  const taintsUs = failed.flatMap(({ tainted }) => tainted?.atUs ?? []).sort((a, b) => a - b);
  const text = "until a node is Ready again";
  return [
    ...detections,
    ...(back
      ? [{ id: "nodesBack", kind: "nodesBack", of: "", text, after: BEGIN, ...timed(back) } as const]
      : []),
    ...losses.flatMap((loss) => podStages(loss, taintsUs)),
  ];
}

function podStages(
  { lost, node, evicted, successor, index }: PodLoss,
  taintsUs: readonly Micros[],
): Observation[] {
  const { workload: of } = lost;
  const name = `${nameText(of)}${index > 0 ? ` (pod ${index + 1})` : ""}`;
  const { scheduled, attached, started, ready, listedAfter } = successor?.since ?? {};
  const stays = successor === lost;
  if (stays && node?.back === undefined) return [];
  const rows: (readonly [PodStageKind, string, Moment | undefined])[] = [
    ["eviction", `to evict ${name}`, evicted],
    ["scheduling", `to schedule ${name}`, scheduled],
    ["start", `to start ${name}`, started],
    ["ready", `until ${name} is Ready`, ready],
  ];
  const toleratedUs = (evicted?.atUs ?? 0) - (node?.tainted?.atUs ?? Infinity);
  const inAnyOrderUs = [(taintsUs[0] ?? 0) + toleratedUs, (taintsUs.at(-1) ?? 0) + toleratedUs] as const;
  const first = stays ? "nodesBack" : node?.isDrained === false ? "detection" : BEGIN;
  // If the later snapshot shows the pod waiting, its stages end with the one that it has not reached.
  const openIndex = Math.max(stays ? 2 : 1, rows.findLastIndex(([, , moment]) => moment) + 1);
  const [open] = (listedAfter && rows[openIndex]) ?? [];
  return rows.slice(stays ? 2 : 0, open && openIndex + 1).map(([kind, text, moment], nth, all) => {
    const [previous] = all[nth - 1] ?? [];

    return {
      id: stageId(kind, of, index),
      kind,
      of,
      text,
      index,
      after: previous ? stageId(previous, of, index) : first,
      object: (kind === "eviction" ? lost : successor)?.pod ?? "",
      ...timed(moment),
      ...(toleratedUs >= 0 && kind === "eviction" && { inAnyOrderUs }),
      ...(attached && kind === "start" && { hasVolume: true }),
      ...(listedAfter && kind === open && { openAtUs: listedAfter.atUs, source: listedAfter.source }),
    };
  });
}

function timed(moment: Moment | undefined): Pick<Observation, "atUs" | "source"> {
  const atUs = exactUs(moment);
  return { atUs, source: moment && atUs !== undefined ? moment.source : "" };
}

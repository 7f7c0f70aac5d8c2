/**
 * What keeps pods from their nodes, in a word and with what helps, read from the scheduler's own messages: for runs,
 * whose cluster is gone when they are told about. Where the cluster is at hand, `causes.ts` gives the figures too.
 */
import { failureParts } from "../../policies/framework/failure.js";

export type BindingKind =
  | "resource"
  | "pods"
  | "spread"
  | "label"
  | "affinity"
  | "antiAffinity"
  | "nodeSelector"
  | "taint"
  | "cordon"
  | "ports"
  | "volume"
  | "claim"
  | "quota"
  | "gate"
  | "other";

/** One thing that the scheduler's message counts. */
export interface RefusalCount {
  readonly nodes: number;
  /** kube-scheduler's words, such as `Insufficient cpu`. */
  readonly reason: string;
}

/** What binds a number of pending pods. */
export interface BindingConstraint {
  readonly kind: BindingKind;
  /** kube-scheduler's reason, such as `Insufficient cpu`. */
  readonly reason: string;
  /** Pods that it binds. */
  readonly pods: number;
  /** Would more nodes of a kind that is there already help? */
  readonly moreNodesHelp: boolean;
  /** What is short or in the way, and what people do about it: one sentence without a full stop. */
  readonly text: string;
}

interface Rule {
  readonly kind: BindingKind;
  readonly matches: RegExp;
  /** Of one node among several refusals the one that binds has the highest rank: what only this pod meets, above what
   * keeps every pod off the node. */
  readonly rank: number;
  readonly moreNodesHelp: boolean;
  readonly text: (reason: string) => string;
}

const RULES: readonly Rule[] = [
  {
    kind: "resource",
    matches: /^Insufficient (?!pods$)/,
    rank: 9,
    moreNodesHelp: true,
    text: (reason) =>
      `no node has enough ${reason.replace("Insufficient ", "")} free in one piece: more or larger nodes, or a smaller request`,
  },
  {
    kind: "pods",
    matches: /^Too many pods/,
    rank: 9,
    moreNodesHelp: true,
    text: () => "nodes hold as many pods as they may (maxPods): more nodes, or a higher maxPods",
  },
  {
    kind: "label",
    matches: /\(missing required label\)/,
    rank: 8,
    moreNodesHelp: false,
    text: () =>
      "a spread constraint asks for a label that nodes lack: label the nodes, or make the constraint ScheduleAnyway",
  },
  {
    kind: "spread",
    matches: /pod topology spread constraints/,
    rank: 8,
    moreNodesHelp: false,
    text: () =>
      "a spread constraint allows no further pod where there is room; domains that cannot take one count too: nodeTaintsPolicy: Honor leaves out tainted and dead nodes, else a higher maxSkew or ScheduleAnyway",
  },
  {
    kind: "antiAffinity",
    matches: /anti-affinity/,
    rank: 8,
    moreNodesHelp: true,
    text: () => "anti-affinity keeps the pods apart: more nodes (or zones), or a preferred rule",
  },
  {
    kind: "affinity",
    matches: /pod affinity rules/,
    rank: 8,
    moreNodesHelp: false,
    text: () =>
      "the pods that it wants to be beside are nowhere, or where there is no room: give up the term, or make it preferred",
  },
  {
    kind: "volume",
    matches:
      /PersistentVolume's node affinity|volume node affinity conflict|no available volume zone|max volume count|persistent volumes to bind|no available disk|ReadWriteOncePod/,
    rank: 7,
    moreNodesHelp: true,
    text: () =>
      "its volume can be reached from other nodes only: room, or a node, is needed in the volume's own zone",
  },
  {
    kind: "ports",
    matches: /free ports/,
    rank: 7,
    moreNodesHelp: true,
    text: () => "its host port is taken on every node: more nodes, or another port",
  },
  {
    kind: "claim",
    matches: /PersistentVolumeClaim|persistentvolumeclaim|storageclass/i,
    rank: 7,
    moreNodesHelp: false,
    text: (reason) => `its volume claim cannot be used (${reason}): a StorageClass or a volume for it`,
  },
  {
    kind: "quota",
    matches: /exceeded quota/,
    rank: 9,
    moreNodesHelp: false,
    text: (reason) => `${reason}: raise the quota`,
  },
  {
    kind: "gate",
    matches: /scheduling gates/,
    rank: 9,
    moreNodesHelp: false,
    text: (reason) => `${reason}: whoever set the gate has to take it away`,
  },
  {
    kind: "nodeSelector",
    matches: /node affinity\/selector|requested node name|plugin\(s\) \[/,
    rank: 3,
    moreNodesHelp: false,
    text: () =>
      "no node has the labels that its nodeSelector or node affinity asks for, and more nodes of the same kind change nothing: label nodes, or drop the rule",
  },
  {
    kind: "cordon",
    matches: /unschedulable/,
    rank: 2,
    moreNodesHelp: true,
    text: () => "the nodes are cordoned: kubectl uncordon",
  },
  {
    kind: "taint",
    matches: /untolerated taint/,
    rank: 1,
    moreNodesHelp: false,
    text: (reason) =>
      /node\.kubernetes\.io\/(unreachable|not-ready)/.test(reason)
        ? "the nodes that could take it are down"
        : `nodes are tainted (${/\{.*\}/.exec(reason)?.[0] ?? reason}) and the pod does not tolerate it`,
  },
];

const OTHER: Rule = { kind: "other", matches: /^/, rank: 0, moreNodesHelp: true, text: (reason) => reason };

/** What a FailedScheduling message counts, without its part on preemption; a reason without a number holds for all nodes. */
export function refusalsOf(message: string): RefusalCount[] {
  return countsOf(failureParts(message)[0]);
}

/**
 * What still refuses the pod where preemption would free all that it may: a node that lacks cpu may refuse it for another reason
 * too, which shows only there. Empty where nothing could be freed, so that nothing is known.
 */
function refusalsWithRoom(message: string): RefusalCount[] {
  const [, preemption] = failureParts(message)[1].split(/(?:^|, )preemption: /);
  if (preemption === undefined) return [];
  const counts = countsOf(preemption).filter(({ reason }) => !/^Preemption is not helpful/.test(reason));
  return counts.some(({ reason }) => /^(?:No preemption victims|Insufficient|Too many pods)/.test(reason))
    ? []
    : counts;
}

function countsOf(head: string): RefusalCount[] {
  const found = /^0\/(\d+) nodes are available: ?(.*?)\.?$/s.exec(head);
  if (found === null) return [{ nodes: 0, reason: head.replace(/\.$/, "") }];
  const all = Number(found[1]);
  return (found[2] ?? "")
    .split(/, (?=\d+ )/)
    .filter((part) => part !== "")
    .map((part) => {
      const [, count, reason = part] = /^(\d+) (.*)$/s.exec(part) ?? [];
      return { nodes: count === undefined ? all : Number(count), reason };
    });
}

/**
 * The constraints that bind pending pods, the one with most pods first. `pending`: each pod's last message, as in the
 * column `message` of pods.csv.
 */
export function bindingConstraints(
  pending: Iterable<{ readonly message: string; readonly pods?: number }>,
): BindingConstraint[] {
  const found = new Map<string, BindingConstraint>();
  for (const { message, pods = 1 } of pending) {
    if (message === "") continue;
    const withRoom = refusalsWithRoom(message).filter(({ reason }) => ruleOf(reason) !== OTHER);
    const [binding] = (withRoom.length > 0 ? withRoom : refusalsOf(message))
      .map((refusal) => ({ ...refusal, rule: ruleOf(refusal.reason) }))
      .sort((a, b) => b.rule.rank - a.rule.rank || b.nodes - a.nodes);
    if (binding === undefined) continue;
    const { rule, reason } = binding;
    const key = `${rule.kind} ${rule.text(reason)}`;
    const before = found.get(key);
    const { kind, moreNodesHelp } = rule;
    found.set(key, {
      kind,
      reason,
      moreNodesHelp,
      text: rule.text(reason),
      pods: pods + (before?.pods ?? 0),
    });
  }
  return [...found.values()].sort((a, b) => b.pods - a.pods);
}

function ruleOf(reason: string): Rule {
  return RULES.find(({ matches }) => matches.test(reason)) ?? OTHER;
}

/** Puts each recorded state into words and on the health scale. The map, the inspector and the lanes share these. */
import { percentText } from "../../base/metrics/metric-text.ts";
import type {
  EtcdState,
  LinkState,
  NodeState,
  PodPhase,
  ProcessKind,
  ProcessState,
} from "../../base/playback/recording.ts";
import type { Health } from "../data/report.ts";
import type { Playback } from "./playback.ts";
import type { ClusterState } from "./state.ts";

export interface Status {
  readonly text: string;
  readonly health: Health;
}

/** The ways in which the map draws a node, the most severe first. */
export const NODE_LOOKS = {
  stale: { text: "down, still marked Ready", health: "down" },
  lost: { text: "down, NotReady", health: "down" },
  notReady: { text: "running, but NotReady", health: "degraded" },
  cordoned: { text: "cordoned", health: "degraded" },
  ready: { text: "Ready", health: "ok" },
  absent: { text: "not in the cluster", health: "unknown" },
} as const satisfies Record<string, Status>;

export type NodeLook = keyof typeof NODE_LOOKS;

export function nodeLook({ machine, ready, isCordoned }: NodeState): NodeLook {
  if (ready === "absent") return "absent";
  if (machine === "down" || machine === "isolated") return ready === "True" ? "stale" : "lost";
  if (ready !== "True") return "notReady";
  return isCordoned ? "cordoned" : "ready";
}

const ISOLATED_TEXTS: Partial<Record<NodeLook, string>> = {
  stale: "isolated, still marked Ready",
  lost: "isolated, NotReady",
};

export function nodeStatus(node: NodeState): Status {
  const look = nodeLook(node);
  const { text, health } = NODE_LOOKS[look];
  if (look === "ready" && node.machine === "noApi")
    return { text: "no API access, still marked Ready", health: "degraded" };
  const parts = [
    (node.machine === "isolated" && ISOLATED_TEXTS[look]) || text,
    ...(node.isCordoned && look !== "cordoned" ? ["cordoned"] : []),
    ...(node.isEvicting ? ["tainted NoExecute"] : []),
  ];
  return { text: parts.join(", "), health };
}

/** Returns how many of the nodes have each look, in the order of {@link NODE_LOOKS}. */
export function countLooks(state: ClusterState, nodes: readonly number[]): Map<NodeLook, number> {
  const counts = new Map((Object.keys(NODE_LOOKS) as NodeLook[]).map((look) => [look, 0]));
  for (const node of nodes) {
    const look = nodeLook(state.nodes.of(node));
    counts.set(look, (counts.get(look) ?? 0) + 1);
  }
  return new Map([...counts].filter(([, count]) => count > 0));
}

/** Counts the nodes of the cluster that are down, NotReady or cordoned. */
export function unavailableNodes(state: ClusterState, nodes: readonly number[]): number {
  const looks = countLooks(state, nodes);
  return nodes.length - (looks.get("ready") ?? 0) - (looks.get("absent") ?? 0);
}

export const POD_STATUS: Readonly<Record<PodPhase, Status>> = {
  unresponsive: { text: "marked Ready, but not responding", health: "down" },
  notReady: { text: "not Ready", health: "down" },
  pending: { text: "Pending", health: "degraded" },
  starting: { text: "starting", health: "degraded" },
  terminating: { text: "Terminating", health: "unknown" },
  ready: { text: "Ready", health: "ok" },
  gone: { text: "does not exist", health: "unknown" },
};

export function processStatus(kind: ProcessKind, state: ProcessState): Status {
  const running = kind === "etcdMember" ? "follower" : kind === "apiServer" ? "running" : "standby";
  const statuses: Readonly<Record<ProcessState, Status>> = {
    running: { text: running, health: "ok" },
    leader: { text: "leader", health: "ok" },
    learner: { text: "learner", health: "ok" },
    cutOff: { text: "cut off from other members", health: "degraded" },
    paused: { text: "paused", health: "down" },
    down: { text: "down", health: "down" },
    absent: { text: "removed", health: "unknown" },
  };
  return statuses[state];
}

export function hasQuorum({ voters, connected }: EtcdState): boolean {
  return 2 * connected > voters;
}

export function quorumSize({ voters }: EtcdState): number {
  return Math.floor(voters / 2) + 1;
}

export function etcdStatus({ processes }: Playback, etcd: EtcdState): Status {
  const { leader, voters, connected } = etcd;
  const members = `${connected} of ${voters} members`;
  if (!hasQuorum(etcd))
    return { text: `quorum lost: ${members}, ${quorumSize(etcd)} needed`, health: "down" };
  if (leader < 0) return { text: `no leader, ${members}`, health: "down" };
  return {
    text: `leader ${processes[leader]?.name}, ${members}`,
    health: connected < voters ? "degraded" : "ok",
  };
}

/** `usual` is the link's state without failures. */
export function linkStatus(link: LinkState, usual: LinkState): Status {
  if (link.cut !== "none") return { text: link.cut === "both" ? "cut" : "cut one way", health: "down" };
  const loss = link.loss > usual.loss ? `, ${percentText(link.loss)} loss` : "";
  if (link.via !== undefined)
    return { text: `via ${link.via}, ${link.roundTripMs} ms${loss}`, health: "degraded" };
  const isWorse = link.roundTripMs > usual.roundTripMs || link.loss > usual.loss;
  return { text: `${link.roundTripMs} ms${loss}`, health: isWorse ? "degraded" : "ok" };
}

/** A busy queue always loses a few requests, so a smaller fraction than this counts as healthy. */
export const FAILING_MIN = 0.005;

export function failingHealth(failing: number): Health {
  return failing < FAILING_MIN ? "ok" : failing < 0.5 ? "degraded" : "down";
}

export function worstHealth(healths: readonly Health[]): Health {
  return (["down", "degraded", "ok"] as const).find((health) => healths.includes(health)) ?? "unknown";
}

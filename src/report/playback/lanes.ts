/** The history of one thing over the whole run, as lanes of labelled periods. */
import {
  type Changes,
  type EtcdState,
  type LinkState,
  type PodPhase,
  tablesOf,
} from "../../base/playback/recording.ts";
import { nameText } from "../../base/words.ts";
import type { Lane, Segment } from "../data/timeline-types.ts";
import {
  applicationsOf,
  applicationText,
  clusterIds,
  clusterName,
  clustersIn,
  controlPlaneOf,
  etcdSelection,
  podText,
  subjectIn,
  textIn,
} from "./clusters.ts";
import type { Playback } from "./playback.ts";
import { indexOf, nodesIn, podsNamed, type Selection } from "./selection.ts";
import { oncePerPlayback } from "./state.ts";
import {
  etcdStatus,
  failingHealth,
  hasQuorum,
  linkStatus,
  NODE_LOOKS,
  type NodeLook,
  nodeLook,
  nodeStatus,
  POD_STATUS,
  processStatus,
  type Status,
} from "./status.ts";
import { storeStatus } from "./stores.ts";

/** A status that holds from a time on. Without a status, the lane has a gap. */
type Step = readonly [seconds: number, status: Status | undefined];

export function lanesOf(playback: Playback, selection: Selection): Lane[] {
  const changes = tablesOf(playback);
  const { kind, name } = selection;
  const index = indexOf(playback, selection);
  const lane = (label: string, steps: readonly Step[], subject?: string): Lane[] => {
    const segments = segmentsOf(playback, steps);
    return segments.length === 0 ? [] : [{ label, segments, ...(subject && { subject }) }];
  };
  if (index < 0) return [];
  switch (kind) {
    case "cluster":
      return [
        ...lane(`Nodes of ${name}`, nodeGroupSteps(playback, nodesIn(playback, selection)), "Nodes"),
        ...lane(`Users of ${name}`, clusterTrafficSteps(playback, index), "Users"),
      ];
    case "site":
    case "rack":
    case "centre":
      return [
        ...(kind === "centre" ? lane(`Power of ${name}`, stepsOf(changes.centres, index, powerStatus)) : []),
        ...lane(`Nodes of ${name}`, nodeGroupSteps(playback, nodesIn(playback, selection)), "Nodes"),
      ];
    case "node":
      return lane(name, stepsOf(changes.nodes, index, nodeStatus));
    case "link":
      return lane(
        name,
        stepsOf(changes.links, index, (link) => linkStatus(link, usualLink(playback, index))),
      );
    case "pod":
      return lane(textIn(nameText(`pod/${name}`), selection.cluster), podSteps(playback, selection));
    case "workload":
      return [
        ...clustersIn(playback, selection).flatMap((cluster) => {
          const own = clusterName(playback, cluster);
          return lane(
            textIn(nameText(name), own),
            workloadSteps(playback, index, cluster),
            own && `Cluster ${own}`,
          );
        }),
        ...applicationsOf(playback, selection).flatMap((id) =>
          lane(applicationText(playback, id, "Primary"), primarySteps(playback, id)),
        ),
      ];
    case "service":
      return lane(
        nameText(name),
        stepsOf(changes.services, index, (rate) => failingStatus(1 - rate)),
      );
    case "store":
      return lane(
        nameText(name),
        stepsOf(changes.stores, index, (groups) => storeStatus(playback, groups)),
      );
    case "users":
      return lane(
        "Users",
        stepsOf(changes.traffic, 0, ({ failed }) => failingStatus(failed)),
      );
    case "etcd":
      if (controlPlaneOf(playback, index) !== "own") return [];
      return lane(
        textIn("etcd", clusterName(playback, index)),
        stepsOf(changes.etcd, index, (etcd) => etcdStatus(playback, etcd)),
      );
    case "pending":
      return [];
    default:
      return lane(
        name,
        stepsOf(changes.processes, index, (state) => processStatus(kind, state)),
      );
  }
}

/** Returns a lane for each cluster that has its own etcd. */
export function etcdLanes(playback: Playback): Lane[] {
  return clusterIds(playback).flatMap((cluster) => lanesOf(playback, etcdSelection(playback, cluster)));
}

/** The periods in which an etcd had no quorum, the earliest first. */
export function quorumLosses(playback: Playback): Segment[] {
  const statusOf = (etcd: EtcdState) => (hasQuorum(etcd) ? undefined : etcdStatus(playback, etcd));
  return clusterIds(playback)
    .filter((cluster) => controlPlaneOf(playback, cluster) === "own")
    .flatMap((cluster) => segmentsOf(playback, stepsOf(playback.changes.etcd, cluster, statusOf)))
    .sort((a, b) => a.from - b.from);
}

/** Returns a link's best latency and loss of the run, which are those without failures. */
export function usualLink(playback: Playback, link: number): LinkState {
  return usualLinks(playback).get(link) ?? { cut: "none", roundTripMs: 0, loss: 0 };
}

const usualLinks = oncePerPlayback(({ changes: { links } }) => {
  const best = new Map<number, LinkState>();
  forEachChange(links, (_, link, { roundTripMs, loss, via }) => {
    if (via !== undefined) return;
    const old = best.get(link) ?? { roundTripMs, loss };
    best.set(link, {
      cut: "none",
      roundTripMs: Math.min(old.roundTripMs, roundTripMs),
      loss: Math.min(old.loss, loss),
    });
  });
  return best;
});

/** Calls `visit` for each change in order, with the subject's previous state. */
export function forEachChange<State>(
  { seconds, subject, state, states }: Changes<State>,
  visit: (seconds: number, subject: number, now: State, before: State) => void,
): void {
  const codes: number[] = [];
  for (let row = 0; row < seconds.length; row++) {
    const [id, code] = [subject[row] as number, state[row] as number];
    visit(seconds[row] as number, id, states[code] as State, states[codes[id] ?? 0] as State);
    codes[id] = code;
  }
}

function stepsOf<State>(
  changes: Changes<State>,
  subject: number,
  statusOf: (state: State) => Status | undefined,
): Step[] {
  const steps: Step[] = [[0, statusOf(changes.states[0] as State)]];
  forEachChange(changes, (seconds, id, now) => {
    if (id === subject) steps.push([seconds, statusOf(now)]);
  });
  return steps;
}

function segmentsOf(playback: Playback, steps: readonly Step[]): Segment[] {
  const end = playback.truncatedSeconds ?? playback.endSeconds;
  const segments: Segment[] = [];
  for (const [index, [seconds, status]] of steps.entries()) {
    const from = Math.max(seconds, playback.startSeconds);
    const to = Math.min(end, steps[index + 1]?.[0] ?? end);
    if (status === undefined || to <= from) continue;
    const last = segments.at(-1);
    if (last?.text === status.text && last.to === from) segments[segments.length - 1] = { ...last, to };
    else segments.push({ from, to, text: status.text, health: status.health });
  }
  return segments;
}

function powerStatus({ isPowered }: { readonly isPowered: boolean }): Status {
  return isPowered ? { text: "powered", health: "ok" } : { text: "no power", health: "down" };
}

function failingStatus(failing: number): Status {
  const health = failingHealth(failing);
  const some = health === "down" ? "most requests fail" : "some requests fail";
  return { text: health === "ok" ? "requests succeed" : failing === 1 ? "all requests fail" : some, health };
}

function clusterTrafficSteps({ changes, centres, services }: Playback, cluster: number): Step[] {
  if (services.length === 0) return [];
  const sumOf = (fractions: readonly number[]): number =>
    fractions.reduce((sum, fraction, id) => (centres[id]?.cluster === cluster ? sum + fraction : sum), 0);
  return stepsOf(changes.traffic, 0, ({ entering, failing }) =>
    sumOf(entering) === 0
      ? { text: "no traffic", health: "unknown" }
      : failingStatus(sumOf(failing) / sumOf(entering)),
  );
}

/** Each step has the most severe look of any of the nodes. */
function nodeGroupSteps({ changes }: Playback, nodes: readonly number[]): Step[] {
  if (nodes.length === 0) return [];
  const members = new Set(nodes);
  const counts = new Map<NodeLook, number>([["ready", nodes.length]]);
  const steps: Step[] = [[0, NODE_LOOKS.ready]];
  const looks = Object.keys(NODE_LOOKS) as NodeLook[];
  forEachChange(changes.nodes, (seconds, node, now, before) => {
    if (!members.has(node)) return;
    counts.set(nodeLook(before), (counts.get(nodeLook(before)) ?? 0) - 1);
    counts.set(nodeLook(now), (counts.get(nodeLook(now)) ?? 0) + 1);
    const worst = looks.find((look) => (counts.get(look) ?? 0) > 0) ?? "absent";
    const { text, health } = NODE_LOOKS[worst];
    const isAll = worst === "ready" || (counts.get(worst) ?? 0) + (counts.get("absent") ?? 0) >= nodes.length;
    steps.push([seconds, { text: isAll ? text : `some ${text}`, health }]);
  });
  return steps;
}

function podSteps(playback: Playback, selection: Selection): Step[] {
  const named = podsNamed(playback, selection);
  const steps: Step[] = [];
  let newest = -1;
  forEachChange(playback.changes.pods, (seconds, pod, { phase }) => {
    if (pod < newest || !named.includes(pod)) return;
    newest = pod;
    const node = phase === "pending" ? undefined : playback.nodes.name[playback.pods.node[pod] ?? -1];
    const { text, health } = POD_STATUS[phase];
    const place = node !== undefined && (phase === "starting" || phase === "ready") ? ` on ${node}` : "";
    steps.push([seconds, phase === "gone" ? undefined : { text: `${text}${place}`, health }]);
  });
  return steps;
}

function workloadSteps(playback: Playback, workload: number, cluster: number): Step[] {
  const { changes, pods } = playback;
  const deltas: { seconds: number; ready: number; existing: number; replicas?: number | null }[] = [];
  const isReady = (phase: PodPhase): number => Number(phase === "ready");
  const exists = (phase: PodPhase): number => Number(phase !== "gone" && phase !== "terminating");
  forEachChange(changes.pods, (seconds, pod, { phase }, { phase: old }) => {
    if (pods.workload[pod] === workload && (pods.cluster?.[pod] ?? 0) === cluster)
      deltas.push({ seconds, ready: isReady(phase) - isReady(old), existing: exists(phase) - exists(old) });
  });
  forEachChange(changes.workloads, (seconds, id, replicas) => {
    if (id === subjectIn(playback, workload, cluster))
      deltas.push({ seconds, ready: 0, existing: 0, replicas });
  });
  let [ready, existing] = [0, 0];
  let replicas: number | null = null;
  return deltas
    .sort((a, b) => a.seconds - b.seconds)
    .map((delta) => {
      ready += delta.ready;
      existing += delta.existing;
      replicas = delta.replicas ?? replicas;
      return [delta.seconds, replicasStatus(ready, replicas ?? existing)];
    });
}

export function replicasStatus(ready: number, wanted: number): Status {
  if (wanted === 0) return { text: "no pods", health: "unknown" };
  if (ready >= wanted) return { text: "all pods Ready", health: "ok" };
  return ready === 0
    ? { text: "no pod serves", health: "down" }
    : { text: "short of pods", health: "degraded" };
}

function primarySteps(playback: Playback, application: number): Step[] {
  return stepsOf(playback.changes.applications, application, (pod) =>
    pod < 0
      ? { text: "no primary", health: "down" }
      : { text: `primary ${podText(playback, pod)}`, health: "ok" },
  );
}

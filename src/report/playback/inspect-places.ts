/** The inspection of sites, centres, racks, nodes and links. */
import { percentText } from "../../base/metrics/metric-text.ts";
import { termFor } from "../../base/topology-terms.ts";
import { capitalised } from "../../base/words.ts";
import {
  conditionSentencesOf,
  type Fact,
  type Findings,
  type Item,
  type ItemList,
  itemList,
  podList,
  workloadList,
} from "./findings.ts";
import { processItems } from "./inspect-control-plane.ts";
import { elapsedText, mapLinks, placeFailure, quorumAlarm, trafficOf } from "./map-data.ts";
import { quantityText, shownResources } from "./resources.ts";
import { nodesIn, type Selection } from "./selection.ts";
import type { ClusterState } from "./state.ts";
import { countLooks, NODE_LOOKS, nodeLook, nodeStatus, type Status, unavailableNodes } from "./status.ts";
import { storeMembersIn } from "./stores.ts";

export function inspectPlace(state: ClusterState, place: Selection, index: number): Findings {
  const { playback, placement } = state;
  const nodes = nodesIn(playback, place).filter((node) => state.nodes.of(node).ready !== "absent");
  const isCentre = place.kind === "centre";
  const traffic = isCentre ? trafficOf(state, [index]) : undefined;
  const looks = [...countLooks(state, nodes)].map(([look, count]) => `${count} ${NODE_LOOKS[look].text}`);
  const isStandby = isCentre && playback.centres[index]?.isStandby === true;
  return {
    status: placeStatus(state, place, nodes),
    explanation: isStandby
      ? [
          "A separate standby cluster runs here. Its nodes are not simulated, so its capacity and cost are unknown.",
        ]
      : [],
    facts: [
      ...(looks.length === 0 ? [] : [{ label: "Nodes", value: looks.join("; ") }]),
      ...(traffic === undefined ? [] : [{ label: "Users", value: traffic.text }]),
      ...fillFacts(state, nodes),
    ],
    lists: [
      itemList(
        `${capitalised(termFor("centre", playback.terms))}s`,
        place.kind === "site" ? centreItems(state, index) : [],
      ),
      itemList(
        "Control plane",
        processItems(state, ({ centre }) => isCentre && centre === index),
      ),
      itemList("Outside the cluster", isCentre ? storeMembersIn(state, index) : []),
      workloadList(
        state,
        "Pods by workload",
        nodes.flatMap((node) => placement.podsOn(node)),
      ),
      nodeList(state, nodes),
    ],
  };
}

export function placeStatus(state: ClusterState, place: Selection, nodes: readonly number[]): Status {
  const failure = placeFailure(state, place);
  if (failure !== undefined)
    return { health: failure.health, text: `${failure.text} for ${elapsedText(state, failure.from)}` };
  const unavailable = unavailableNodes(state, nodes);
  if (unavailable === 0) return { text: "healthy", health: "ok" };
  return { text: `${unavailable} of ${nodes.length} nodes unavailable`, health: "degraded" };
}

function centreItems(state: ClusterState, site: number): Item[] {
  return state.playback.centres
    .filter((centre) => centre.site === site)
    .map(({ name }) => centreItem(state, name));
}

export function centreItem(state: ClusterState, name: string): Item {
  const selection = { kind: "centre", name } as const;
  const { text, health } = placeStatus(state, selection, nodesIn(state.playback, selection));
  return { selection, text: name, detail: text, health };
}

function nodeList(state: ClusterState, nodes: readonly number[]): ItemList {
  const byLook = Map.groupBy(nodes, (node) => nodeLook(state.nodes.of(node)) as string);
  const sorted = Object.keys(NODE_LOOKS).flatMap((look) => byLook.get(look) ?? []);
  const itemOf = (node: number): Item => {
    const name = state.playback.nodes.name[node] ?? "";
    const { text, health } = NODE_LOOKS[nodeLook(state.nodes.of(node))];
    return { selection: { kind: "node", name }, text: name, detail: text, health };
  };
  return { title: "Nodes", count: nodes.length, items: (limit) => sorted.slice(0, limit).map(itemOf) };
}

export function fillFacts({ playback, placement }: ClusterState, nodes: readonly number[]): Fact[] {
  return shownResources(playback).flatMap(({ index, label }) => {
    const fill = placement.fill(nodes, index);
    if (fill === undefined) return [];
    const total = nodes.reduce((sum, node) => sum + placement.allocatable(node, index), 0);
    const [requested, offered] = [Math.round(fill * total), total].map((one) =>
      quantityText(playback, index, one),
    );
    return [{ label, value: `${requested} of ${offered} requested`, fill }];
  });
}

export function inspectNode(state: ClusterState, node: number): Findings {
  const now = state.nodes.of(node);
  const name = state.playback.nodes.name[node];
  return {
    status: nodeStatus(now),
    explanation: [
      ...nodeExplanation(state, node),
      ...conditionSentencesOf(state, (of) => of === `node/${name}`),
    ],
    facts: now.ready === "absent" ? [] : fillFacts(state, [node]),
    lists: [
      itemList(
        "Control plane",
        processItems(state, (instance) => instance.node === node),
      ),
      podList(state, "Pods", state.placement.podsOn(node)),
    ],
  };
}

/** Says what Kubernetes does next with a node in this state, and which setting decides when. */
export function nodeExplanation(state: ClusterState, id: number): string[] {
  const { centres, nodes } = state.playback;
  const node = state.nodes.of(id);
  const look = nodeLook(node);
  if (look === "stale" || (look === "ready" && node.machine === "noApi")) {
    const next =
      quorumAlarm(state, centres[nodes.centre[id] ?? -1]?.cluster ?? 0) === undefined
        ? "The node is marked NotReady once its heartbeats have been missing for node-monitor-grace-period."
        : "The node cannot be marked NotReady while etcd has no quorum.";
    return [`Kubernetes has not noticed yet, so the node's pods remain endpoints. ${next}`];
  }
  if (look === "cordoned") return ["The node gets no new pods."];
  if (look !== "lost" && look !== "notReady") return [];
  const isUnheard = look === "notReady" && node.ready === "Unknown";
  return [
    ...(isUnheard ? ["The node runs, but the control plane has not received its heartbeats."] : []),
    node.isEvicting
      ? "The node has a NoExecute taint, so each of its pods is evicted when its tolerationSeconds have passed."
      : "The node has no NoExecute taint yet, so its pods are not evicted. Kubernetes limits the rate of these taints, and holds them back if too many nodes are NotReady.",
  ];
}

export function inspectLink(state: ClusterState, link: number): Findings {
  const { cut, via, roundTripMs, loss } = state.links.of(link);
  const { a = 0, b = 0, health = "unknown" } = mapLinks(state)[link] ?? {};
  const [first = "", second = ""] = [a, b].map((id) => state.playback.centres[id]?.name);
  const texts = { ok: "up", degraded: "degraded", down: "cut", unknown: "one end has no power" };
  const oneWay = cut === "fromA" ? `${first} to ${second}` : `${second} to ${first}`;
  const detour = via === undefined ? [] : [`The routers send this link's traffic through ${via}.`];
  return {
    status: { text: via === undefined ? texts[health] : "rerouted", health },
    explanation:
      cut === "none"
        ? detour
        : [`All packets ${cut === "both" ? "in both directions" : `from ${oneWay}`} are dropped.`],
    facts: [
      { label: "Round trip", value: `${roundTripMs} ms` },
      { label: "Packet loss", value: percentText(loss) },
    ],
    lists: [itemList("Ends", [centreItem(state, first), centreItem(state, second)])],
  };
}

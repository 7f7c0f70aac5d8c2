/** Formats the explanation of a pod's scheduling result, such as why it is Pending, for the terminal. */

import { counted, listLines, tableBlocks } from "../base/text-table.ts";
import { formatQuantity, parseQuantity } from "../base/units/quantity.ts";
import { describeChanges, namesText } from "./change-text.ts";
import { type Explanation, eventNote, type Preemption } from "./explain.ts";
import type { NodeAnswer, NodeShortage } from "./node-answer.ts";
import type { Suggestion } from "./suggestions.ts";

/** Up to this many nodes are listed individually. Beyond that, rejected nodes are grouped by reason. */
const NODES_SHOWN = 20;
const PODS_SHOWN = 5;

type Refused = Extract<NodeAnswer, { kind: "refused" }>;
type Feasible = Extract<NodeAnswer, { kind: "feasible" }>;

/** Formats the explanation of one pod or group of identical pods, without a trailing newline. */
export function explanationText(explanation: Explanation, width: number): string {
  return [
    headText(explanation),
    ...nodesText(explanation.nodes, width),
    ...needsText(explanation.nodes),
    ...causesText(explanation),
    ...suggestionsText(explanation.suggestions),
  ].join("\n");
}

function headText(explanation: Explanation): string {
  const { pods, boundTo, nominatedNode, message, schedulerName, priority, nodes } = explanation;
  const lines = [`${namesText(pods, PODS_SHOWN)}: ${verdictText(explanation)}`];
  const facts = [`scheduler ${schedulerName}`, `priority ${priority}`];
  if (boundTo !== undefined) facts.push(`on node ${boundTo}; explained as if it were scheduled again`);
  if (nominatedNode !== undefined) facts.push(`nominated to node ${nominatedNode}`);
  lines.push(`  ${facts.join(", ")}`);
  if (message !== undefined) lines.push(`  ${eventNote(message)}`);
  const preemption =
    "preemption" in explanation.verdict ? preemptionText(explanation.verdict.preemption) : "";
  if (preemption !== "") lines.push(`  ${preemption}`);
  if (nodes.length > 0) lines.push("");
  return lines.join("\n");
}

function verdictText({ verdict }: Explanation): string {
  switch (verdict.kind) {
    case "schedulable": {
      const choice = verdict.best.length > 1 ? "one of " : "";
      return `fits now, best on ${choice}${namesText(verdict.best, PODS_SHOWN)} (total ${verdict.total})`;
    }
    case "gated":
      if (verdict.gates.length === 0) return "is not scheduled until the objects that it needs exist";
      return `waits for its scheduling gates (${verdict.gates.join(", ")})`;
    case "gang":
      return `fits on its own, but waits for its gang ${verdict.group} (minCount ${verdict.minCount})`;
    case "otherScheduler":
      return `uses the scheduler "${verdict.schedulerName}", which has no profile in this configuration`;
    case "forever":
      return "pending indefinitely: removing other pods would not help; the nodes, the pod or an object that it references must change";
    case "namedNode":
      return `cannot run on ${verdict.node}, which its spec.nodeName names`;
    case "untilNewNode":
      return `pending until a new node from ${verdict.autoscaler} is Ready`;
    case "untilCapacity":
      return "pending until there is more capacity: no node has enough free, even with any one pod removed";
    case "untilRuleChanges":
      return "pending until a rule or the nodes change: the conflicting pods have the same controller, so removing one would leave its replacement Pending";
    case "untilPodLeaves":
      return "pending until another pod leaves";
  }
}

function preemptionText(preemption: Preemption): string {
  switch (preemption.kind) {
    case "helps": {
      const { node, victims, pdbViolations } = preemption;
      const budget =
        pdbViolations === 0
          ? ""
          : `, ${counted(pdbViolations, "of them", "of them")} violating a disruption budget`;
      return `preemption would help: node ${node}, evicting ${namesText(victims, PODS_SHOWN)}${budget}`;
    }
    case "doesNotHelp":
      return "preemption would not help";
    case "notEligible":
      return `preemption: ${preemption.message}`;
    case "off":
      return "preemption is disabled";
  }
}

function nodesText(nodes: readonly NodeAnswer[], width: number): string[] {
  const refused = nodes.filter((node) => node.kind === "refused");
  const feasible = nodes.filter((node) => node.kind === "feasible");
  const blocks: string[] = [];
  if (feasible.length > 0) blocks.push(...scoresText(feasible, width));
  if (refused.length > 0) {
    if (feasible.length > 0) blocks.push("");
    blocks.push(...refusalsText(refused));
  }
  return blocks;
}

/** Formats the normalised score of each plugin for each node, highest total first. */
function scoresText(feasible: readonly Feasible[], width: number): string[] {
  const ranked = [...feasible].sort((a, b) => b.total - a.total || (a.node < b.node ? -1 : 1));
  const shown = ranked.slice(0, NODES_SHOWN);
  const plugins = ranked[0]?.scores ?? [];
  const table = {
    header: ["NODE", "TOTAL", ...plugins.map(({ plugin, weight }) => `${plugin} ×${weight}`)],
    rows: shown.map(({ node, total, scores }) => [
      node,
      String(total),
      ...plugins.map(({ plugin }) => {
        const score = scores.find((candidate) => candidate.plugin === plugin);
        return score === undefined ? "–" : String(score.normalized);
      }),
    ]),
  };
  const lines = tableBlocks(table, width).flatMap((block, index) => (index === 0 ? block : ["", ...block]));
  const more = ranked.length - shown.length;
  return more > 0 ? [...lines, `… and ${counted(more, "more feasible node")}`] : lines;
}

/** Lists a few nodes one per line, or many nodes grouped by plugin and reason. */
function refusalsText(refused: readonly Refused[]): string[] {
  if (refused.length <= NODES_SHOWN) {
    return listLines([
      ["NODE", "REJECTED BY", "REASON"],
      ...refused.map((node) => [node.node, node.plugin, reasonText(node)]),
    ]);
  }
  const groups = Map.groupBy(refused, ({ plugin, reasons }) => JSON.stringify([plugin, reasons]));
  const rows = [...groups.values()]
    .sort((a, b) => b.length - a.length)
    .map((group) => [
      String(group.length),
      group[0]?.plugin ?? "",
      group[0]?.reasons.join(", ") ?? "",
      namesText(group.map(({ node }) => node)),
    ]);
  return listLines([["NODES", "REJECTED BY", "REASON", "NAMES"], ...rows]);
}

function reasonText({ reasons, shortages }: Refused): string {
  const lacks = shortages.map(({ resource, requested, by }) =>
    resource === "pods" ? `${by} over the limit` : `requests ${requested} ${resource}, ${by} short`,
  );
  return lacks.length === 0 ? reasons.join(", ") : `${reasons.join(", ")} (${lacks.join("; ")})`;
}

/**
 * If no node is feasible, describes the resources that the full nodes lack, for example "needs 200m more cpu
 * on any of 3 nodes".
 */
function needsText(nodes: readonly NodeAnswer[]): string[] {
  if (nodes.some(({ kind }) => kind === "feasible")) return [];
  const full = nodes.filter((node): node is Refused => node.kind === "refused" && node.shortages.length > 0);
  const groups = Map.groupBy(full, ({ shortages }) => shortages.map(({ resource }) => resource).join());
  if (groups.size === 0) return [];
  const lines = [...groups.values()].map((group) => {
    const [first] = group;
    const amounts = (first?.shortages ?? []).map(({ resource }) => rangeText(group, resource));
    const on = group.length === 1 ? `node ${first?.node}` : `any of ${group.length} nodes`;
    return `  needs ${amounts.join(" and ")} on ${on}`;
  });
  return ["", ...lines];
}

function rangeText(group: readonly Refused[], resource: string): string {
  const amounts = group.map(({ shortages }) => amountOf(shortages, resource));
  // biome-ignore lint/complexity/useMathMinMax: Math takes no bigint.
  const least = amounts.reduce((a, b) => (b < a ? b : a));
  // biome-ignore lint/complexity/useMathMinMax: Math takes no bigint.
  const most = amounts.reduce((a, b) => (b > a ? b : a));
  const range =
    least === most ? formatQuantity(least) : `${formatQuantity(least)} to ${formatQuantity(most)}`;
  if (resource !== "pods") return `${range} more ${resource}`;
  return `capacity for ${least === most && least === 1_000_000_000n ? "one more pod" : `${range} more pods`}`;
}

function amountOf(shortages: readonly NodeShortage[], resource: string): bigint {
  return parseQuantity(shortages.find((shortage) => shortage.resource === resource)?.by ?? "0") ?? 0n;
}

function causesText({ limitingFactor, causes }: Explanation): string[] {
  const lines =
    limitingFactor === undefined ? causes : [`Limiting factor: ${limitingFactor.text}.`, ...causes];
  return lines.length === 0 ? [] : ["", ...lines.map((line) => `  ${line}`)];
}

/** Lists the suggestions that help all pods of the explanation, and then those that help only some. */
function suggestionsText(suggestions: readonly Suggestion[]): string[] {
  if (suggestions.length === 0) return [];
  const partly = suggestions.filter(({ places }) => places !== undefined && places.pods < places.of);
  const whole = suggestions.filter((suggestion) => !partly.includes(suggestion));
  const lineOf = (suggestion: Suggestion, number: number): string =>
    `  ${String(number).padStart(2)}. ${suggestionText(suggestion)}`;
  return [
    ...(whole.length === 0 ? [] : ["", "Any one of these changes would make it schedulable:"]),
    ...whole.map((suggestion, index) => lineOf(suggestion, index + 1)),
    ...(partly.length === 0 ? [] : ["", "Each of these changes helps some of the pods:"]),
    ...partly.map((suggestion, index) => {
      const { places } = suggestion;
      return `${lineOf(suggestion, whole.length + index + 1)}: ${places?.pods} of ${places?.of}`;
    }),
  ];
}

function suggestionText({ changes, nodes, evicts }: Suggestion): string {
  const where =
    evicts !== undefined
      ? `, preempting ${namesText(evicts)} on node ${nodes.join()}`
      : changes.some(namesNode)
        ? ""
        : ` (then fits on ${namesText(nodes)})`;
  return `${describeChanges(changes)}${where}`;
}

function namesNode(change: Suggestion["changes"][number]): boolean {
  return "node" in change || ["addNode", "labelNodes", "movePod"].includes(change.kind);
}

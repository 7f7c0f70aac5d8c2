/**
 * Every command that a sheet can print. test/drill/commands.slow.test.ts runs each text and its undo against the real
 * program. A step that cannot be tested like that, or that can lose data, gets words and a link instead. A word in
 * capitals is a placeholder.
 */
import { quoted } from "../../base/shell-word.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";

/** Longer lists of nodes are replaced by a placeholder. */
export const NODES_LISTED_MAX = 30;

const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";

type Nodes = readonly string[];

/** Packet filters of one table. The kernel ends them after `forUs`, even if the machine can no longer be reached. */
export interface Filter {
  readonly table: string;
  readonly forUs: Micros;
}

const COMMANDS = {
  watchNodes: () => "kubectl get nodes -w",
  watchPods: (namespace: string) => `kubectl get pods -n ${quoted(namespace)} -o wide -w`,
  saveEvents: () => "kubectl get events -A -o json > events.json",
  saveObjects: () => "kubectl get nodes,pods -A -o yaml > after.yaml",
  cordon: (nodes: Nodes) => `kubectl cordon ${nodeWords(nodes)}`,
  uncordon: (nodes: Nodes) => `kubectl uncordon ${nodeWords(nodes)}`,
  tryDrain: (nodes: Nodes, force: boolean) => `${drainWords(nodes, force)} --dry-run=client`,
  drain: (nodes: Nodes, force: boolean, timeoutUs: Micros) =>
    `${drainWords(nodes, force)} --timeout=${seconds(timeoutUs)}`,
  taint: (nodes: Nodes) => `kubectl taint nodes ${nodeWords(nodes)} ${OUT_OF_SERVICE}`,
  untaint: (nodes: Nodes) => `kubectl taint nodes ${nodeWords(nodes)} ${OUT_OF_SERVICE}-`,
  scale: (workload: string, namespace: string, replicas: number) =>
    `kubectl scale ${quoted(workload)} -n ${quoted(namespace)} --replicas=${replicas}`,
  restart: (workloads: readonly string[], namespace: string) =>
    `kubectl rollout restart ${workloads.map(quoted).join(" ")} -n ${quoted(namespace)}`,
  isolate: (filter: Filter) =>
    dropping(filter, "type ipv4_addr; flags interval", "OTHER_ADDRESSES", {
      prerouting: "iif != lo ip saddr @s",
      postrouting: "oif != lo ip daddr @s",
    }),
  blockApi: (filter: Filter) =>
    dropping(filter, "type ipv4_addr", "API_ADDRESSES", { output: "ip daddr @s tcp dport API_PORT" }),
  blockLink: (filter: Filter) =>
    dropping(filter, "type ifname", '"INTERFACE"', { postrouting: "oifname @s" }),
  removeFilter: (table: string) => `nft delete table inet ${table}`,
};

export type CommandName = keyof typeof COMMANDS;

/** Returns the command between backticks, which mark it on the page. */
export function command<Name extends CommandName>(
  name: Name,
  ...values: Parameters<(typeof COMMANDS)[Name]>
): string {
  const write = COMMANDS[name] as (...given: typeof values) => string;
  return `\`${write(...values)}\``;
}

function nodeWords(nodes: Nodes): string {
  return nodes.length === 0 || nodes.length > NODES_LISTED_MAX ? "NODES" : nodes.map(quoted).join(" ");
}

function drainWords(nodes: Nodes, force: boolean): string {
  return `kubectl drain ${nodeWords(nodes)} --ignore-daemonsets --delete-emptydir-data${force ? " --force" : ""}`;
}

function seconds(us: Micros): string {
  return `${Math.ceil(us / SECOND)}s`;
}

/**
 * The rules match the elements of a set, which expire. It is one transaction, so a mistyped value changes nothing, and it
 * touches no route. The priority comes before connection tracking and the address translation of Services.
 */
function dropping(
  { table, forUs }: Filter,
  type: string,
  elements: string,
  rules: Readonly<Record<string, string>>,
): string {
  const set = `set s { ${type}; timeout ${seconds(forUs)}; elements = { ${elements} }; };`;
  const chains = Object.entries(rules).map(
    ([hook, match]) => `chain ${hook} { type filter hook ${hook} priority -310; ${match} drop; };`,
  );
  return `nft 'create table inet ${table}; table inet ${table} { ${[set, ...chains].join(" ")} }'`;
}

/**
 * The commands that commands.slow.test.ts runs against the real programs. That test fails if it has not run one of them,
 * and printed-commands.test.ts fails if a sheet can print any other. Only names and numbers may vary.
 */
const NODES = String.raw`[\w.-]*\w(?: \w[\w.-]*)*`;
const TAINT = "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute";
const DRAIN = `kubectl drain ${NODES} --ignore-daemonsets --delete-emptydir-data`;

function filter(
  set: string,
  elements: string,
  ...chains: (readonly [hook: string, match: string])[]
): string {
  const rules = chains.map(
    ([hook, match]) => `chain ${hook} { type filter hook ${hook} priority -310; ${match} drop; };`,
  );
  const text = `nft 'create table inet TABLE; table inet TABLE { set s { ${set}; timeout \\d+s; elements = { ${elements} }; }; ${rules.join(" ")} }'`;
  return text.replaceAll(/[{}]/g, "\\$&").replaceAll("TABLE", "seatrial\\d+");
}

export const TESTED_COMMANDS: readonly RegExp[] = [
  "kubectl get nodes -w",
  String.raw`kubectl get pods -n [\w-]+ -o wide -w`,
  "kubectl get events -A -o json > events.json",
  "kubectl get nodes,pods -A -o yaml > after.yaml",
  `kubectl cordon ${NODES}`,
  `kubectl uncordon ${NODES}`,
  `${DRAIN} --dry-run=client`,
  `${DRAIN} --force --dry-run=client`,
  String.raw`${DRAIN} --timeout=\d+s`,
  String.raw`${DRAIN} --force --timeout=\d+s`,
  `kubectl taint nodes ${NODES} ${TAINT}`,
  `kubectl taint nodes ${NODES} ${TAINT}-`,
  ...["deployment", "statefulset", "replicaset", "replicationcontroller"].map(
    (kind) => String.raw`kubectl scale ${kind}/[\w.-]+ -n [\w-]+ --replicas=\d+`,
  ),
  String.raw`kubectl rollout restart(?: (?:deployment|statefulset|daemonset)/[\w.-]+)+ -n [\w-]+`,
  filter(
    "type ipv4_addr; flags interval",
    "OTHER_ADDRESSES",
    ["prerouting", "iif != lo ip saddr @s"],
    ["postrouting", "oif != lo ip daddr @s"],
  ),
  filter("type ipv4_addr", "API_ADDRESSES", ["output", "ip daddr @s tcp dport API_PORT"]),
  filter("type ifname", '"INTERFACE"', ["postrouting", "oifname @s"]),
  String.raw`nft delete table inet seatrial\d+`,
].map((pattern) => new RegExp(`^${pattern}$`));

/** Returns the commands in a text of a sheet. */
export function commandsIn(text: string): string[] {
  return Array.from(text.matchAll(/`([^`]*)`/g), ([, one = ""]) => one);
}

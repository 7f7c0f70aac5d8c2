/** Which flows NetworkPolicies let through. A pod that no policy selects for a direction may do everything in it. */
import type {
  LabelSelector,
  Labels,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicyRule,
} from "../../../kube/api/objects.js";
import { compileLabelSelector } from "../../../kube/api/selectors.js";

/** What policies know of a pod. */
export interface PolicyPod {
  readonly namespace: string;
  readonly namespaceLabels: Labels;
  readonly labels: Labels;
  /** Its containers' ports that have names. */
  readonly namedPorts: readonly { readonly name: string; readonly port: number }[];
}

/** Users outside of the cluster have some address that no selector matches. */
export type PolicyPeer = PolicyPod | "outside";

export interface TargetPort {
  readonly protocol: string;
  readonly port: number;
}

/** Names of the policies that forbid the flow, as namespace/name; empty: it passes. */
export function forbiddenBy(
  policies: readonly NetworkPolicy[],
  from: PolicyPeer,
  to: PolicyPod,
  port: TargetPort,
): string[] {
  const entering = policies.filter((policy) => policy.ingress !== undefined && selects(policy, to));
  const isLetIn =
    entering.length === 0 ||
    entering.some((policy) => policy.ingress?.some((rule) => allows(rule, policy, from, to, port)));
  const leaving =
    from === "outside"
      ? []
      : policies.filter((policy) => policy.egress !== undefined && selects(policy, from));
  const isLetOut =
    leaving.length === 0 ||
    leaving.some((policy) => policy.egress?.some((rule) => allows(rule, policy, to, to, port)));
  return [...(isLetIn ? [] : entering), ...(isLetOut ? [] : leaving)].map(nameOf);
}

function nameOf({ metadata }: NetworkPolicy): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function selects({ metadata, podSelector }: NetworkPolicy, pod: PolicyPod): boolean {
  return metadata.namespace === pod.namespace && matches(podSelector, pod.labels);
}

/** `peer`: the other side; `target`: whose port it is. */
function allows(
  { peers, ports }: NetworkPolicyRule,
  policy: NetworkPolicy,
  peer: PolicyPeer,
  target: PolicyPod,
  port: TargetPort,
): boolean {
  const isPeer = peers.length === 0 || peers.some((one) => isMeant(one, policy, peer));
  return isPeer && (ports.length === 0 || ports.some((one) => hasPort(one, target, port)));
}

function isMeant(written: NetworkPolicyPeer, { metadata }: NetworkPolicy, peer: PolicyPeer): boolean {
  // Which addresses users have is not known: a block is taken to be theirs, and no pod's.
  if (written.ipBlock !== undefined) return peer === "outside";
  if (peer === "outside") return false;
  const { podSelector, namespaceSelector } = written;
  const inNamespace =
    namespaceSelector === undefined
      ? peer.namespace === metadata.namespace
      : matches(namespaceSelector, peer.namespaceLabels);
  return inNamespace && (podSelector === undefined || matches(podSelector, peer.labels));
}

function hasPort(
  written: NetworkPolicyPort,
  { namedPorts }: PolicyPod,
  { protocol, port }: TargetPort,
): boolean {
  if (written.protocol !== protocol) return false;
  if (written.port === undefined) return true;
  const first =
    typeof written.port === "number"
      ? written.port
      : namedPorts.find(({ name }) => name === written.port)?.port;
  return first !== undefined && port >= first && port <= (written.endPort ?? first);
}

function matches(selector: LabelSelector, labels: Labels): boolean {
  return compileLabelSelector(selector)(labels);
}

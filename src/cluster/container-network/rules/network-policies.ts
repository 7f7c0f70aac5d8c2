/**
 * Evaluates NetworkPolicies. If no policy selects a pod for ingress or for egress, all its traffic in that
 * direction is allowed.
 */
import type {
  LabelSelector,
  Labels,
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicyRule,
} from "../../../kube/api/objects.js";
import { compileLabelSelector } from "../../../kube/api/selectors.js";

/** The pod fields that policies match on. */
export interface PolicyPod {
  readonly namespace: string;
  readonly namespaceLabels: Labels;
  readonly labels: Labels;
  /** The named ports of the pod's containers. */
  readonly namedPorts: readonly { readonly name: string; readonly port: number }[];
}

/**
 * One end of a connection. "outside" stands for clients outside the cluster, which no pod or namespace
 * selector matches.
 */
export type PolicyPeer = PolicyPod | "outside";

export interface TargetPort {
  readonly protocol: string;
  readonly port: number;
}

/** Returns the policies that block the flow, as namespace/name. The list is empty if the flow is allowed. */
export function forbiddenBy(
  policies: readonly NetworkPolicy[],
  from: PolicyPeer,
  to: PolicyPod,
  port: TargetPort,
): string[] {
  const ingressPolicies = policies.filter((policy) => policy.ingress !== undefined && selects(policy, to));
  const isIngressAllowed =
    ingressPolicies.length === 0 ||
    ingressPolicies.some((policy) => policy.ingress?.some((rule) => allows(rule, policy, from, to, port)));
  const egressPolicies =
    from === "outside"
      ? []
      : policies.filter((policy) => policy.egress !== undefined && selects(policy, from));
  const isEgressAllowed =
    egressPolicies.length === 0 ||
    egressPolicies.some((policy) => policy.egress?.some((rule) => allows(rule, policy, to, to, port)));
  return [...(isIngressAllowed ? [] : ingressPolicies), ...(isEgressAllowed ? [] : egressPolicies)].map(
    nameOf,
  );
}

function nameOf({ metadata }: NetworkPolicy): string {
  return `${metadata.namespace}/${metadata.name}`;
}

function selects({ metadata, podSelector }: NetworkPolicy, pod: PolicyPod): boolean {
  return metadata.namespace === pod.namespace && matches(podSelector, pod.labels);
}

/**
 * Returns whether one ingress or egress rule allows the connection. `peer` is the end that the rule's `from`
 * or `to` must match, and `target` is the pod that owns the port.
 */
function allows(
  { peers, ports }: NetworkPolicyRule,
  policy: NetworkPolicy,
  peer: PolicyPeer,
  target: PolicyPod,
  port: TargetPort,
): boolean {
  const isPeer = peers.length === 0 || peers.some((one) => matchesPeer(one, policy, peer));
  return isPeer && (ports.length === 0 || ports.some((one) => hasPort(one, target, port)));
}

function matchesPeer(spec: NetworkPolicyPeer, { metadata }: NetworkPolicy, peer: PolicyPeer): boolean {
  // Client addresses are not modelled, so an ipBlock is assumed to match all external clients and no pods.
  if (spec.ipBlock !== undefined) return peer === "outside";
  if (peer === "outside") return false;
  const { podSelector, namespaceSelector } = spec;
  const inNamespace =
    namespaceSelector === undefined
      ? peer.namespace === metadata.namespace
      : matches(namespaceSelector, peer.namespaceLabels);
  return inNamespace && (podSelector === undefined || matches(podSelector, peer.labels));
}

function hasPort(
  spec: NetworkPolicyPort,
  { namedPorts }: PolicyPod,
  { protocol, port }: TargetPort,
): boolean {
  if (spec.protocol !== protocol) return false;
  if (spec.port === undefined) return true;
  const first =
    typeof spec.port === "number" ? spec.port : namedPorts.find(({ name }) => name === spec.port)?.port;
  return first !== undefined && port >= first && port <= (spec.endPort ?? first);
}

function matches(selector: LabelSelector, labels: Labels): boolean {
  return compileLabelSelector(selector)(labels);
}

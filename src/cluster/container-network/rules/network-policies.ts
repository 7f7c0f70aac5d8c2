/**
 * Evaluates NetworkPolicies. If no policy selects a pod for ingress or for egress, all its traffic in that
 * direction is allowed.
 */
import type { LabelSelector, Labels } from "../../../kube/api/metadata.ts";
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicyRule,
} from "../../../kube/api/network-policies.ts";
import { compileLabelSelector } from "../../../kube/api/selectors.ts";
import { type AddressRange, readRange } from "./addresses/range.ts";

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

/**
 * Returns the policies that block the flow, as namespace/name. The list is empty if the flow is allowed. `podRange`
 * holds the pods' addresses. Without it, an ipBlock matches no pod, as in Cilium.
 */
export function forbiddenBy(
  policies: readonly NetworkPolicy[],
  from: PolicyPeer,
  to: PolicyPod,
  port: TargetPort,
  podRange?: AddressRange,
): string[] {
  const ingressPolicies = policies.filter((policy) => policy.ingress !== undefined && selects(policy, to));
  const isIngressAllowed =
    ingressPolicies.length === 0 ||
    ingressPolicies.some((policy) =>
      policy.ingress?.some((rule) => allows(rule, policy, from, to, port, podRange)),
    );
  const egressPolicies =
    from === "outside"
      ? []
      : policies.filter((policy) => policy.egress !== undefined && selects(policy, from));
  const isEgressAllowed =
    egressPolicies.length === 0 ||
    egressPolicies.some((policy) =>
      policy.egress?.some((rule) => allows(rule, policy, to, to, port, podRange)),
    );
  return [...(isIngressAllowed ? [] : ingressPolicies), ...(isEgressAllowed ? [] : egressPolicies)].map(
    nameOf,
  );
}

/** The DNS pods of OpenShift listen on 5353. */
const DNS_PORTS = [53, 5353];

/**
 * Returns the policies that keep the pod from every cluster DNS, whatever the labels, the address and the port names of its pods
 * are. A rule can allow the lookups only if it has UDP, and a peer beyond the pod's namespace.
 */
export function forbiddingAnyDns(policies: readonly NetworkPolicy[], from: PolicyPod): string[] {
  const mayBeDnsPort = (spec: NetworkPolicyPort): boolean =>
    typeof spec.port === "string"
      ? spec.protocol === "UDP"
      : DNS_PORTS.some((port) => hasPort(spec, from, { protocol: "UDP", port }));
  const mayBeDnsPeer = ({ ipBlock, namespaceSelector }: NetworkPolicyPeer): boolean =>
    ipBlock !== undefined || namespaceSelector !== undefined || from.namespace === "kube-system";
  const mayAllow = ({ peers, ports }: NetworkPolicyRule): boolean =>
    (peers.length === 0 || peers.some(mayBeDnsPeer)) && (ports.length === 0 || ports.some(mayBeDnsPort));
  const egressPolicies = policies.filter((policy) => policy.egress !== undefined && selects(policy, from));
  return egressPolicies.some(({ egress }) => egress?.some(mayAllow)) ? [] : egressPolicies.map(nameOf);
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
  podRange: AddressRange | undefined,
): boolean {
  const isPeer = peers.length === 0 || peers.some((one) => matchesPeer(one, policy, peer, podRange));
  return isPeer && (ports.length === 0 || ports.some((one) => hasPort(one, target, port)));
}

function matchesPeer(
  spec: NetworkPolicyPeer,
  { metadata }: NetworkPolicy,
  peer: PolicyPeer,
  podRange: AddressRange | undefined,
): boolean {
  // Client addresses are not modelled, so an ipBlock is assumed to match all external clients.
  if (spec.ipBlock !== undefined) {
    const { cidr, except } = spec.ipBlock;
    return peer === "outside" || (covers(cidr, podRange) && !except.some((one) => covers(one, podRange)));
  }
  if (peer === "outside") return false;
  const { podSelector, namespaceSelector } = spec;
  const inNamespace =
    namespaceSelector === undefined
      ? peer.namespace === metadata.namespace
      : matches(namespaceSelector, peer.namespaceLabels);
  return inNamespace && (podSelector === undefined || matches(podSelector, peer.labels));
}

/** A pod may have any address of the range, so a block matches pods only if it holds all of it. */
function covers(cidr: string, pods: AddressRange | undefined): boolean {
  const read = readRange(cidr);
  if (pods === undefined || !("range" in read)) return false;
  return read.range.family === pods.family && read.range.first <= pods.first && pods.last <= read.range.last;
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

export function portsText(ports: readonly { readonly protocol: string; readonly port: number }[]): string {
  return [...new Set(ports.map(({ port, protocol }) => `${protocol} ${port}`))].join(", ");
}

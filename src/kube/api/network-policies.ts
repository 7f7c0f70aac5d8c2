/** NetworkPolicies (networking.k8s.io). */
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

/** Restricts the traffic to and from the pods that it selects. */
export interface NetworkPolicy {
  readonly kind: "NetworkPolicy";
  readonly metadata: ObjectMeta;
  readonly podSelector: LabelSelector;
  /**
   * The rules for incoming traffic. If they are undefined, the policy does not restrict that direction,
   * whereas an empty list allows nothing. `egress` works in the same way.
   */
  readonly ingress?: readonly NetworkPolicyRule[];
  readonly egress?: readonly NetworkPolicyRule[];
}

export interface NetworkPolicyRule {
  /** The sources or destinations that the rule allows. An empty list matches all of them. */
  readonly peers: readonly NetworkPolicyPeer[];
  /** An empty list matches all ports. */
  readonly ports: readonly NetworkPolicyPort[];
}

export interface NetworkPolicyPeer {
  /** If this is undefined and there is a namespaceSelector, all pods in those namespaces match. */
  readonly podSelector?: LabelSelector;
  /**
   * The namespaces in which peer pods are selected. If this is undefined, only the policy's own namespace is
   * used.
   */
  readonly namespaceSelector?: LabelSelector;
  /** An IP range, used instead of the selectors. */
  readonly ipBlock?: { readonly cidr: string; readonly except: readonly string[] };
}

export interface NetworkPolicyPort {
  readonly protocol: string;
  /** A port number or the name of a container port; undefined matches all ports of the protocol. */
  readonly port?: number | string;
  readonly endPort?: number;
}

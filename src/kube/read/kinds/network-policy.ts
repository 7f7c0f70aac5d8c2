/** Reads a networking.k8s.io/v1 NetworkPolicy. */
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
  NetworkPolicyRule,
} from "../../api/network-policies.ts";
import type { Field } from "../field.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

const PORT = { min: 1, max: 65_535 };
const EVERYTHING = { matchLabels: {}, matchExpressions: [] };

export function readNetworkPolicy(object: Field): NetworkPolicy {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const ingress = readRules(spec.at("ingress"), "from");
  const egress = readRules(spec.at("egress"), "to");
  const written = spec.at("policyTypes").list();
  const types = written.map((type) => type.oneOf(["Ingress", "Egress"], "Ingress"));
  // By default, policyTypes contains Ingress, and also Egress if there are egress rules.
  const coversIngress = written.length === 0 || types.includes("Ingress");
  const coversEgress = written.length === 0 ? egress.length > 0 : types.includes("Egress");
  return {
    kind: "NetworkPolicy",
    metadata: readMetadata(object, "namespaced"),
    podSelector: readLabelSelector(spec.at("podSelector")) ?? EVERYTHING,
    ...(coversIngress ? { ingress } : {}),
    ...(coversEgress ? { egress } : {}),
  };
}

function readRules(list: Field, peers: "from" | "to"): NetworkPolicyRule[] {
  return list.list().map((rule) => ({
    peers: rule.at(peers).list().map(readPeer),
    ports: rule.at("ports").list().map(readPort),
  }));
}

function readPeer(peer: Field): NetworkPolicyPeer {
  const block = peer.at("ipBlock");
  const podSelector = readLabelSelector(peer.at("podSelector"));
  const namespaceSelector = readLabelSelector(peer.at("namespaceSelector"));
  const hasBlock = block.checkMapping();
  if (hasBlock === (podSelector !== undefined || namespaceSelector !== undefined)) {
    peer.problem("expected either ipBlock, or podSelector and namespaceSelector", { hideValue: true });
  }
  return {
    ...(podSelector === undefined ? {} : { podSelector }),
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
    ...(hasBlock
      ? {
          ipBlock: {
            cidr: block.at("cidr").string(),
            except: block.at("except").strings(),
          },
        }
      : {}),
  };
}

function readPort(field: Field): NetworkPolicyPort {
  const port = field.at("port");
  const number = typeof port.value === "string" ? port.value : port.optionalInteger(PORT);
  const endPort = field.at("endPort").optionalInteger(PORT);
  return {
    protocol: field.at("protocol").oneOf(["TCP", "UDP", "SCTP"], "TCP"),
    ...(number === undefined ? {} : { port: number }),
    ...(endPort === undefined ? {} : { endPort }),
  };
}

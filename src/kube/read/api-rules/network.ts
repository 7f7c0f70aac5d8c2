/** Validation of Services, Ingresses and NetworkPolicies (pkg/apis/{core,networking}/validation). */
import ipaddr from "ipaddr.js";
import type { Field } from "../field.ts";
import {
  ADDRESS,
  DNS_LABEL,
  DNS_SUBDOMAIN,
  expectFormat,
  expectPortName,
  LABEL_VALUE,
  type StringFormat,
} from "./names.ts";
import {
  expectOneOf,
  expectPresent,
  expectUnique,
  itemsOf,
  presentKeys,
  type Rules,
  textOf,
} from "./rule.ts";

const CIDR: StringFormat = {
  fits: (text) => /^[^/]+\/[0-9]{1,3}$/.test(text) && ADDRESS.fits(text.slice(0, text.indexOf("/"))),
  expected: "a CIDR range such as 10.0.0.0/8",
};
const HOST: StringFormat = {
  fits: (text) => !ADDRESS.fits(text) && DNS_SUBDOMAIN.fits(text.replace(/^\*\./, "")),
  expected: "a host name such as shop.example.com or *.example.com",
};
const PATH: StringFormat = {
  fits: (text) => text.startsWith("/") && !/\/\/|\/\.\.?(\/|$)|%2[fF]/.test(text),
  expected: "an absolute path without // or ..",
};

export const NETWORK_RULES: Rules = {
  Service: (object) => expectFormat(object.in("metadata", "name").tolerant(), DNS_LABEL),
  ServiceSpec: checkService,
  ServicePort: (port) => {
    expectFormat(port.at("name"), DNS_LABEL);
    expectPortName(port.at("targetPort"));
  },
  IngressSpec: (spec) => {
    expectFormat(spec.at("ingressClassName"), DNS_SUBDOMAIN);
    if (!spec.at("defaultBackend").present && itemsOf(spec.at("rules")).length === 0)
      spec.tolerant().problem("expected rules or a defaultBackend", { hideValue: true });
  },
  IngressRule: (rule) => expectFormat(rule.at("host"), HOST),
  HTTPIngressRuleValue: (http) => {
    expectPresent(http.at("paths").tolerant(), "at least one path");
  },
  HTTPIngressPath: (path) => {
    const type = path.at("pathType").tolerant();
    // The reader takes a path as it is written, and a missing one as "/".
    const text = path.at("path").tolerant();
    expectPresent(type, "Exact, Prefix or ImplementationSpecific");
    if (type.value === "ImplementationSpecific") {
      if (!textOf(text).startsWith("/")) expectFormat(text, PATH);
    } else {
      expectPresent(text, "a path");
      expectFormat(text, PATH);
    }
    if (!path.at("backend").present) expectPresent(path.at("backend"), "a backend");
  },
  IngressBackend: (backend) => expectOneOf(backend, ["service", "resource"], "a backend"),
  IngressServiceBackend: (service) => {
    expectPresent(service.at("name"), "the name of a Service");
    expectFormat(service.at("name"), DNS_LABEL);
    expectOneOf(service.at("port"), ["name", "number"], "the port of the Service");
  },
  IPBlock: (block) => {
    expectPresent(block.at("cidr"), CIDR.expected);
    expectFormat(block.at("cidr"), CIDR);
    const cidr = textOf(block.at("cidr"));
    for (const range of itemsOf(block.at("except"))) {
      expectFormat(range, CIDR);
      if (isOutside(textOf(range), cidr)) range.problem(`expected a strict subset of the cidr ${cidr}`);
    }
  },
  NetworkPolicyPort: (port) => {
    expectPortName(port.at("port"));
    const end = port.at("endPort");
    const { value: first } = port.at("port");
    if (typeof end.value !== "number") return;
    if (typeof first !== "number") end.problem("requires a numeric port");
    else if (end.value < first) end.problem(`expected at least the value of port, which is ${first}`);
  },
};

/** Whether both ranges are valid and `except` is not a strict subset of `cidr` (ValidateIPBlock). */
function isOutside(except: string, cidr: string): boolean {
  if (!ipaddr.isValidCIDR(except) || !ipaddr.isValidCIDR(cidr)) return false;
  const [address, prefix] = ipaddr.parseCIDR(except);
  const [network, networkPrefix] = ipaddr.parseCIDR(cidr);
  return (
    address.kind() !== network.kind() || prefix <= networkPrefix || !address.match(network, networkPrefix)
  );
}

const LOAD_BALANCER_FIELDS = [
  "allocateLoadBalancerNodePorts",
  "loadBalancerClass",
  "loadBalancerSourceRanges",
];
const EXTERNAL_SERVICE_TYPES = ["NodePort", "LoadBalancer"];

function checkService(spec: Field): void {
  const type = textOf(spec.at("type")) || "ClusterIP";
  const ports = itemsOf(spec.at("ports"));
  const address = spec.at("clusterIP");
  const isExternal = EXTERNAL_SERVICE_TYPES.includes(type);
  for (const [, value] of spec.at("selector").entries()) expectFormat(value, LABEL_VALUE);
  for (const range of itemsOf(spec.at("externalIPs"))) expectFormat(range, ADDRESS);
  for (const name of type === "LoadBalancer" ? [] : LOAD_BALANCER_FIELDS) {
    const isEmpty = itemsOf(spec.at(name)).length === 0 && Array.isArray(spec.at(name).value);
    if (spec.at(name).present && !isEmpty)
      spec.at(name).problem("only allowed in a Service of type LoadBalancer");
  }
  if (type === "ExternalName")
    expectPresent(spec.at("externalName"), "a DNS name in a Service of type ExternalName");
  else if (ports.length === 0 && address.value !== "None")
    expectPresent(spec.at("ports"), "at least one port");
  if (ports.length > 1)
    for (const port of ports) expectPresent(port.at("name"), "a name, since there are several ports");
  expectUnique(
    ports.map((port) => port.at("name")),
    "port name",
  );
  expectUnique(
    ports.map((port) => port.tolerant()),
    "port and protocol",
    (port) => `${port.at("port").value}/${textOf(port.at("protocol")) || "TCP"}`,
  );
  for (const port of ports) {
    if (type === "ClusterIP" && presentKeys(port).includes("nodePort") && port.at("nodePort").value !== 0)
      port.at("nodePort").problem("only allowed in a Service of type NodePort or LoadBalancer");
  }
  if (address.value === "None" && isExternal)
    address.problem(`expected an IP address, because a Service of type ${type} cannot be headless`);
  else if (textOf(address) !== "" && address.value !== "None" && !ADDRESS.fits(textOf(address)))
    (/^none$/i.test(textOf(address)) ? address : address.tolerant()).problem(
      "expected None or an IP address",
    );
  const policy = spec.at("externalTrafficPolicy");
  if (textOf(policy) !== "" && !isExternal && itemsOf(spec.at("externalIPs")).length === 0)
    (policy.value === "Cluster" ? policy.tolerant() : policy).problem(
      "only allowed in a Service of type NodePort or LoadBalancer",
    );
}

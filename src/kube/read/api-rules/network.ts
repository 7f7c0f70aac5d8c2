/** Services, Ingresses, NetworkPolicies (pkg/apis/{core,networking}/validation). */
import type { Field } from "../field.js";
import {
  ADDRESS,
  DNS_LABEL,
  DNS_SUBDOMAIN,
  expectForm,
  type Form,
  LABEL_VALUE,
  PORT_NAME_FORM,
} from "./names.js";
import { expectGiven, expectOnce, expectOneOf, givenIn, itemsOf, type Rules, textOf } from "./rule.js";

const CIDR: Form = {
  fits: (text) => /^[^/]+\/[0-9]{1,3}$/.test(text) && ADDRESS.fits(text.slice(0, text.indexOf("/"))),
  expected: "a range of addresses such as 10.0.0.0/8",
};
const HOST: Form = {
  fits: (text) => !ADDRESS.fits(text) && DNS_SUBDOMAIN.fits(text.replace(/^\*\./, "")),
  expected: "a host's name such as shop.example.com or *.example.com",
};
const PATH: Form = {
  fits: (text) => text.startsWith("/") && !/\/\/|\/\.\.?(\/|$)|%2[fF]/.test(text),
  expected: "an absolute path without // or ..",
};

export const NETWORK_RULES: Rules = {
  Service: (object) => expectForm(object.in("metadata", "name"), DNS_LABEL),
  ServiceSpec: checkService,
  ServicePort: (port) => {
    expectForm(port.at("name"), DNS_LABEL);
    expectForm(port.at("targetPort"), PORT_NAME_FORM);
  },
  IngressSpec: (spec) => {
    expectForm(spec.at("ingressClassName"), DNS_SUBDOMAIN);
    if (!spec.at("defaultBackend").present && itemsOf(spec.at("rules")).length === 0)
      spec.problem("expected rules or a defaultBackend", { hideValue: true });
  },
  IngressRule: (rule) => expectForm(rule.at("host"), HOST),
  HTTPIngressRuleValue: (http) => {
    expectGiven(http.at("paths"), "at least one path");
  },
  HTTPIngressPath: (path) => {
    const type = path.at("pathType");
    expectGiven(type, "Exact, Prefix or ImplementationSpecific");
    if (type.value === "ImplementationSpecific") {
      if (textOf(path.at("path")) !== "" && !textOf(path.at("path")).startsWith("/"))
        expectForm(path.at("path"), PATH);
    } else {
      expectGiven(path.at("path"), "a path");
      expectForm(path.at("path"), PATH);
    }
    if (!path.at("backend").present) expectGiven(path.at("backend"), "a backend");
  },
  IngressBackend: (backend) => expectOneOf(backend, ["service", "resource"], "a backend"),
  IngressServiceBackend: (service) => {
    expectGiven(service.at("name"), "the name of a Service");
    expectForm(service.at("name"), DNS_LABEL);
    expectOneOf(service.at("port"), ["name", "number"], "the port of the Service");
  },
  IPBlock: (block) => {
    expectGiven(block.at("cidr"), CIDR.expected);
    expectForm(block.at("cidr"), CIDR);
    for (const range of itemsOf(block.at("except"))) expectForm(range, CIDR);
  },
  NetworkPolicyPort: (port) => {
    expectForm(port.at("port"), PORT_NAME_FORM);
    const end = port.at("endPort");
    const { value: first } = port.at("port");
    if (typeof end.value !== "number") return;
    if (typeof first !== "number") end.problem("expected a port as number beside it");
    else if (end.value < first) end.problem(`expected at least the port, which is ${first}`);
  },
};

const OF_BALANCERS = ["allocateLoadBalancerNodePorts", "loadBalancerClass", "loadBalancerSourceRanges"];
const EXTERNAL = ["NodePort", "LoadBalancer"];

function checkService(spec: Field): void {
  const type = textOf(spec.at("type")) || "ClusterIP";
  const ports = itemsOf(spec.at("ports"));
  const address = spec.at("clusterIP");
  const isExternal = EXTERNAL.includes(type);
  for (const [, value] of spec.at("selector").entries()) expectForm(value, LABEL_VALUE);
  for (const range of itemsOf(spec.at("externalIPs"))) expectForm(range, ADDRESS);
  for (const name of type === "LoadBalancer" ? [] : OF_BALANCERS) {
    const isEmpty = itemsOf(spec.at(name)).length === 0 && Array.isArray(spec.at(name).value);
    if (spec.at(name).present && !isEmpty)
      spec.at(name).problem("expected none without the type LoadBalancer");
  }
  if (type === "ExternalName") expectGiven(spec.at("externalName"), "the name outside");
  else if (ports.length === 0 && address.value !== "None") expectGiven(spec.at("ports"), "at least one port");
  if (ports.length > 1)
    for (const port of ports) expectGiven(port.at("name"), "a name, since there are several ports");
  expectOnce(
    ports.map((port) => port.at("name")),
    "port name",
  );
  expectOnce(
    ports,
    "port and protocol",
    (port) => `${port.at("port").value}/${textOf(port.at("protocol")) || "TCP"}`,
  );
  for (const port of ports) {
    if (type === "ClusterIP" && givenIn(port).includes("nodePort") && port.at("nodePort").value !== 0)
      port.at("nodePort").problem("expected none without the type NodePort or LoadBalancer");
  }
  if (address.value === "None" && isExternal) address.problem(`expected an address with the type ${type}`);
  else if (textOf(address) !== "" && address.value !== "None" && !ADDRESS.fits(textOf(address)))
    address.problem("expected None or an address");
  const policy = spec.at("externalTrafficPolicy");
  if (textOf(policy) !== "" && !isExternal && itemsOf(spec.at("externalIPs")).length === 0)
    policy.problem("expected none without the type NodePort or LoadBalancer");
}

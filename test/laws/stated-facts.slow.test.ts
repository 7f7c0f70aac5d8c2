/**
 * Law 12: writing into the scenario what its manifests already show changes no result.
 *
 * Consecutive seeds take the facts about the path of a request in turn. No field states that a port has no endpoints, so
 * that Service is compared with one that selects no pod. An input decides something if the fact changes the run.
 */
import { present } from "../../src/base/assert.ts";
import type { SimplificationName } from "../../src/base/simplification-names.ts";
import { isDeepEqual } from "../../src/base/units/plain-data.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { app, company } from "../outages/company.ts";
import { configMap, ingress, pod } from "../scenario/evidence/objects.ts";
import { type Finding, testLaw } from "./law.ts";

interface Input {
  readonly objects: readonly object[];
  readonly spec?: object;
}

interface Fact {
  readonly name: SimplificationName;
  readonly shown: Input;
  readonly stated: Input;
  /** The metrics to compare, if not all. */
  readonly metrics?: readonly string[];
}

const FACTS: readonly ((d: Draft) => Fact)[] = [ingressController, apiEndpoint, portWithoutEndpoints];

testLaw("stating what the manifests show changes no result", {
  seeds: Array.from({ length: 4 * FACTS.length }, (_, index) => index + 3),
  decidedFractionMin: 0.5,
  check,
});

function check(seed: number): Finding {
  const d = new Draft(seed);
  d.useStream("facts");
  const { name, shown, stated, metrics } = present(FACTS[seed % FACTS.length], "every seed has a fact")(d);
  const scope = d.pick([{ centre: "a" }, { node: "a-w-0" }, { centre: "b" }]);
  const failures = [
    {
      kind: "node" in scope ? "power" : d.pick(["power", "isolate"]),
      scope,
      at: "3m",
      ...d.sometimes({ for: "4m" }),
    },
  ];
  const traffic = [{ service: "default/web", from: { city: "30/s" }, ...d.sometimes({ retries: 1 }) }];
  const resultOf = ({ objects, spec }: Input, more = {}) => {
    const { model, policies } = company(
      2,
      objects,
      { seed: String(seed), failures, ...spec, ...more },
      { defaultTraffic: undefined, traffic },
    );
    const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    return metrics
      ? run.metrics.filter(({ metric }) => metrics.includes(metric))
      : [run.metrics, run.outages, run.causes];
  };
  const [detected, written] = [resultOf(shown), resultOf(stated)];
  const without = resultOf(shown, { assumptions: [{ accepts: name, text: "it does not apply" }] });
  return {
    isDecided: !isDeepEqual(detected, without),
    violations: isDeepEqual(detected, written) ? [] : [{ name, detected, written }],
  };
}

function ingressController(d: Draft): Fact {
  const [image, settings] = d.pick([
    ["registry.k8s.io/ingress-nginx/controller:v1.12.1", {}],
    ["traefik:3", { tries: 1 }],
  ] as const);
  const service = { type: "LoadBalancer" };
  const objects = [
    ...app("web", 3),
    ...app("proxy", d.integer(1, 3), { pod: pod(image), service }),
    ingress("shop.example", "web"),
  ];
  const outer = d.pick([
    [],
    [{ name: "name", kind: "dns" }],
    [{ name: "cloud", kind: "cloudLoadBalancer", provider: "aws" }],
  ]);
  const entryPoints = [
    ...outer,
    { name: "ingress", kind: "ingress", workload: "deployment/default/proxy", ...settings },
  ];
  const hasOuter = outer.length > 0;
  return {
    name: "lostAddOn",
    shown: { objects, spec: hasOuter ? { network: { entryPoints: outer } } : {} },
    stated: { objects, spec: { network: { entryPoints } } },
  };
}

function apiEndpoint(d: Draft): Fact {
  const nodes = ["a-w-0", "b-w-0", "c-w-0"];
  const node = d.pick(nodes.slice(0, 2));
  const objects = [
    ...app("web", 6),
    configMap("kubeadm-config", { ClusterConfiguration: `controlPlaneEndpoint: ${node}:6443` }),
  ];
  return {
    name: "singleNode",
    shown: { objects, spec: { controlPlane: { nodes } } },
    stated: { objects, spec: { controlPlane: { nodes, apiServer: { clients: { node } } } } },
  };
}

function portWithoutEndpoints(d: Draft): Fact {
  const replicas = d.integer(1, 4);
  return {
    name: "wrongPort",
    shown: { objects: app("web", replicas, { service: { ports: [{ port: 80, targetPort: "http" }] } }) },
    stated: { objects: app("web", replicas, { service: { selector: { app: "other" } } }) },
    metrics: ["availability", "requestsLost"],
  };
}

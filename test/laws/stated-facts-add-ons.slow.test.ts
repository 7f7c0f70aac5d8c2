/**
 * Law 12 for add-ons. Consecutive seeds take the facts in turn. An input decides something if its run differs from that of a
 * scenario which neither shows nor states the fact.
 */
import { present } from "../../src/base/assert.ts";
import { isDeepEqual } from "../../src/base/units/plain-data.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { app, company } from "../outages/company.ts";
import {
  exposed,
  inZones,
  kubeVip,
  metalLb,
  object,
  withPodAnnotations,
} from "../scenario/evidence/objects.ts";
import { type Finding, testLaw } from "./law.ts";

interface Input {
  readonly objects: readonly object[];
  readonly spec?: object;
  readonly workload?: object;
}

type Fact = Readonly<Record<"shown" | "stated" | "absent", Input>>;

const NODES = ["a-w-0", "b-w-0", "c-w-0"];
const WEB = exposed(app("web", 3), {});
const FACTS = [advertisement, serviceLease, apiLease, recordTtl, daprSidecar];

testLaw("stating what the manifests of add-ons show changes no result", {
  seeds: Array.from({ length: 2 * FACTS.length }, (_, index) => index + 1),
  decidedFractionMin: 0.9,
  check,
});

function check(seed: number): Finding {
  const d = new Draft(seed);
  d.useStream("facts");
  const find = present(FACTS[seed % FACTS.length], "every seed has a fact");
  const { shown, stated, absent } = find(d);
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "2m", ...d.sometimes({ for: "3m" }) }];
  const traffic = [{ service: "default/web", from: { city: "30/s" } }];
  const resultOf = ({ objects, spec, workload }: Input) => {
    const { model, policies } = company(
      1,
      objects,
      { seed: String(seed), horizon: "7m", failures, ...spec },
      { defaultTraffic: undefined, traffic, ...workload },
    );
    const {
      metrics,
      outages,
      causes = [],
    } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
    // The facts of a cause also say whether the manifests or the scenario chose the hosts.
    return [metrics, outages, causes.map(({ facts: _, ...cause }) => cause)];
  };
  const [detected, written] = [resultOf(shown), resultOf(stated)];
  return {
    isDecided: !isDeepEqual(detected, resultOf(absent)),
    violations: isDeepEqual(detected, written) ? [] : [{ fact: find.name, detected, written }],
  };
}

function entryPoint(shownBy: readonly object[], entry: object): Fact {
  const objects = [...WEB, ...shownBy];
  return {
    shown: { objects },
    stated: { objects, spec: { network: { entryPoints: [entry] } } },
    absent: { objects, spec: { assumptions: [{ accepts: "serviceAddress", text: "it does not apply" }] } },
  };
}

function advertisement(d: Draft): Fact {
  const zones = d.pick([["a"], ["a", "b"], ["a", "c"]]);
  const [objectKind, kind] = d.pick([
    ["L2Advertisement", "vrrp"],
    ["BGPAdvertisement", "bgp"],
  ]);
  const objects = [metalLb("IPAddressPool", "public"), metalLb(objectKind, "public", inZones(...zones))];
  return entryPoint(objects, { name: "metallb", kind, nodes: zones.map((zone) => `${zone}-w-0`) });
}

function serviceLease(d: Draft): Fact {
  const [env, fields] = d.pick([
    [{ vip_leaseduration: "30" }, { kind: "vrrp", advert: "10s" }],
    [{ bgp_enable: "true" }, { kind: "bgp", hold: "30s" }],
  ]);
  return entryPoint([kubeVip({ svc_enable: "true", ...env })], { name: "kube-vip", nodes: NODES, ...fields });
}

function apiLease(d: Draft): Fact {
  const seconds = d.integer(60, 120);
  const input = (leaseSeconds: number, apiServer = {}) => ({
    objects: [...WEB, kubeVip({ cp_enable: "true", vip_leaseduration: String(leaseSeconds) })],
    spec: { controlPlane: { nodes: ["a-w-0", "b-w-0", "c-w-0"], apiServer } },
  });
  return { shown: input(seconds), stated: input(seconds, { failover: `${seconds}s` }), absent: input(5) };
}

function recordTtl(d: Draft): Fact {
  const key = `external-dns${d.pick(["", ".alpha"])}.kubernetes.io/ttl`;
  const ttl = `${d.integer(100, 200)}s`;
  const name = (fields = {}) => ({ network: { entryPoints: [{ name: "name", kind: "dns", ...fields }] } });
  return {
    shown: { objects: exposed(app("web", 3), { [key]: ttl }), spec: name() },
    stated: { objects: WEB, spec: name({ ttl }) },
    absent: { objects: WEB, spec: name() },
  };
}

function daprSidecar(d: Draft): Fact {
  const cpu = d.pick([undefined, "900m"]);
  const main = { name: "main", image: "web:1", resources: { requests: { cpu: "200m" } } };
  const sidecar = {
    name: "daprd",
    image: "ghcr.io/dapr/daprd",
    imagePullPolicy: "IfNotPresent",
    resources: { requests: { cpu } },
  };
  const autoscaler = object("autoscaling/v1", "HorizontalPodAutoscaler", "web", {
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
      minReplicas: 2,
      maxReplicas: 6,
    },
  });
  const input = (containers: object[], annotations = {}) => ({
    objects: [...withPodAnnotations(app("web", 2, { pod: { containers } }), annotations), autoscaler],
    workload: { load: [{ of: "deployment/default/web", cpu: "20ms" }] },
  });
  const annotations = { "dapr.io/enabled": "true", "dapr.io/sidecar-cpu-request": cpu };
  return { shown: input([main], annotations), stated: input([main, sidecar]), absent: input([main]) };
}

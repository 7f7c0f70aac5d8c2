/**
 * Law 11: a declared dependency either fails its caller's users while it is down, or is reported as unused.
 *
 * Consecutive seeds take the roles of the caller in turn. Its kind, the callee and the call's settings are random.
 */
import { present } from "../../src/base/assert.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { type Finding, testLaw } from "./law.ts";

const ROLES = [
  "backend",
  "callee",
  "ingress",
  "calleeOfIngress",
  "bypassedIngress",
  "dns",
  "webhook",
  "worker",
] as const;

const WEBHOOK = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "policy" },
  webhooks: [
    {
      name: "policy.example.com",
      clientConfig: { service: { namespace: "default", name: "caller" } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
    },
  ],
};

testLaw("a declared call has an effect, or is reported as unused", {
  seeds: Array.from({ length: 2 * ROLES.length }, (_, index) => index + 1),
  decidedFractionMin: 1,
  check,
});

function check(seed: number): Finding {
  const role = present(ROLES[seed % ROLES.length], "every seed has a role");
  const scenario = { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: "calls" } };
  const { model, policies, assumptions } = compiledOf(
    JSON.stringify({ ...scenario, spec: specOf(role, seed) }),
  );
  const { causes = [] } = simulate(model, present(policies[0], "a scenario has a policy"), 0);
  const lasting = causes.filter(({ ongoing, failedRequests }) => ongoing && failedRequests > 1);
  const hasEffect = lasting.some(({ object }) => role === "webhook" || object.endsWith("/needed"));
  const isReported =
    assumptions?.some(({ text }) => text.includes("calls of caller have no effect")) === true;
  return { isDecided: true, violations: hasEffect === isReported ? [{ role, isReported, lasting }] : [] };
}

/** Only the callee runs in centre b, which fails. */
function specOf(role: (typeof ROLES)[number], seed: number): object {
  const d = new Draft(seed);
  d.useStream("calls");
  const kind = d.pick(["Deployment", "StatefulSet", "DaemonSet"]);
  const from = `${kind.toLowerCase()}/default/caller`;
  const call = {
    from,
    to: "default/needed",
    by: role === "dns" ? "address" : d.pick(["dns", "environment", "address"]),
    ...d.sometimes({ fraction: role === "webhook" ? 1 : 0.5 }),
    ...d.sometimes({ retries: 2 }),
    ...d.sometimes({ times: 2 }),
    ...d.sometimes({ timeout: "2s" }),
    ...d.sometimes({ keepAliveFraction: 0.5 }),
  };
  const [web, other] = ["deployment/default/web", "deployment/default/other"];
  const callsBefore: Partial<Record<typeof role, object[]>> = {
    callee: [{ from: web, to: "default/caller" }],
    calleeOfIngress: [{ from: other, to: "default/caller" }],
    dns: [{ from: web, to: "default/other" }],
  };
  const entryPoints = [
    ...d.pick([
      [],
      [{ name: "cloud", kind: "cloudLoadBalancer", provider: "aws" }],
      [{ name: "name", kind: "dns" }],
    ]),
    {
      name: "ingress",
      kind: "ingress",
      workload: role === "ingress" || role === "bypassedIngress" ? from : other,
    },
  ];
  const nodePools = [{ name: "w", count: 2, allocatable: { cpu: "8", memory: "8Gi" } }];
  return {
    warmUp: "1m",
    horizon: "6m",
    topology: { sites: [{ name: "s", centres: ["a", "b"].map((name) => ({ name, nodePools })) }] },
    controlPlane: { managed: true },
    network: { entryPoints, ...(role === "dns" && { dns: { service: "default/caller" } }) },
    workload: {
      objects: [
        ...appOf("web"),
        ...appOf("other"),
        ...appOf("caller", kind),
        ...appOf("needed"),
        ...(role === "webhook" ? [WEBHOOK] : []),
      ],
      traffic: [
        {
          service: role === "backend" ? "default/caller" : "default/web",
          from: { a: "20/s" },
          inCluster: role === "bypassedIngress",
        },
      ],
      calls: [...(callsBefore[role] ?? []), call],
      ...d.sometimes({ load: [{ busy: "20%" }] }),
    },
    failures: [
      { kind: "power", scope: { centre: "b" }, at: "2m" },
      // A webhook matters only to new pods.
      ...(role === "webhook" ? [{ kind: "drain", scope: { nodeOf: web }, at: "3m" }] : []),
    ],
  };
}

function appOf(name: string, kind = "Deployment"): object[] {
  const labels = { app: name };
  const containers = [{ name, image: "app:1", resources: { requests: { cpu: "500m" } } }];
  const nodeSelector = { "topology.kubernetes.io/zone": name === "needed" ? "b" : "a" };
  const template = { metadata: { labels }, spec: { containers, nodeSelector } };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: labels, ports: [{ port: 80 }] },
    },
  ];
}

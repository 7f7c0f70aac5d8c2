/** Ordinary faulty designs must fail for their own reason, and similar sound ones must not. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { wasDownBefore } from "../../../src/outages/recovery-time.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { app, run, totalsOf } from "./runs.ts";

const WEB = "deployment/default/web";
const MANAGED = "controlPlane: { managed: true }";
const on = (node: string): string => `nodeSelector: { kubernetes.io/hostname: ${node} }`;
const fails = (kind: string, scope: string, more = ""): string =>
  `failures: [{ kind: ${kind}, scope: { ${scope} }, at: 2m, ${more} }]`;
const entry = (fields: string): string => `network: { entryPoints: [{ name: in, ${fields} }] }`;
const mainCause = (result: Replication) => rankCauses([result])[0];
const lastStage = ({ failures }: Replication) =>
  failures.find(({ workload }) => workload === WEB)?.users?.at(-1)?.stage;

describe("a call of the ingress controller", () => {
  const withCall = (traffic: string): Replication =>
    run({
      objects: ["web", "proxy", "auth"].flatMap((name, node) => app(name, { pod: on(`a-w-${node}`) })),
      traffic: `from: { a: 50/s }, ${traffic}`,
      workload: ["calls: [{ from: deployment/default/proxy, to: default/auth, fraction: 0.4 }]"],
      spec: [
        entry("kind: ingress, workload: deployment/default/proxy"),
        fails("power", "node: a-w-2", "for: 1m"),
      ],
    });

  it("fails its fraction of the requests until the callee is back", () => {
    const result = withCall("");
    expect(mainCause(result)?.objects).toEqual(["deployment/default/auth"]);
    expect(result.failures.find(({ workload }) => workload === WEB)?.minShare).toBeCloseTo(0.6);
    expect(result.causes?.some(({ ongoing }) => ongoing)).toBe(false);
  });

  it("does not affect clients in the cluster", () => {
    expect(totalsOf(withCall("inCluster: true")).failed).toBe(0);
  });
});

describe("a terminating pod with long requests", () => {
  const drained = (graceSeconds: number, stop: string): Replication =>
    run({
      objects: app("web", {
        container:
          "readinessProbe: { tcpSocket: { port: 80 } }, lifecycle: { preStop: { sleep: { seconds: 5 } } }",
        pod: `terminationGracePeriodSeconds: ${graceSeconds}`,
      }),
      workload: [
        `load: [{ of: ${WEB}, cpu: 1ms, serviceTime: 4s, concurrency: 1000 }]`,
        `timings: [{ of: ${WEB}, close: 0s, stop: ${stop} }]`,
      ],
      spec: [fails("drain", `nodeOf: ${WEB}`)],
      horizon: "4m",
    });

  it("finishes them after it has closed its port", () => {
    expect(totalsOf(drained(90, "80s")).failed).toBeLessThan(0.01);
  });

  it("loses them to SIGKILL, which is no overload", () => {
    const result = drained(5, "80s");
    expect(mainCause(result)).toMatchObject({
      kind: "gracePeriodExceeded",
      setting: "terminationGracePeriodSeconds",
    });
    expect(lastStage(result)).toBe("inFlight");
  });

  it("loses them if it exits by itself", () => {
    expect(mainCause(drained(90, "2s"))?.kind).toBe("unfinishedRequests");
  });
});

describe("the reason and the advice", () => {
  it.each([
    ["a", true],
    ["a, b", false],
  ])("name the zones of a load balancer in [%s]: %s", (zones, isNamed) => {
    const spec = [
      MANAGED,
      entry(`kind: cloudLoadBalancer, provider: aws, in: [${zones}]`),
      fails("power", "centre: a"),
    ];
    expect(mainCause(run({ nodes: [1, 1], spec }))?.kind === "zoneNotEnabled").toBe(isNamed);
  });

  it.each([
    ["6ms", true],
    ["9ms", false],
  ])("name the zone preference if the survivors suffice, at %s: %s", (cpu, isNamed) => {
    const result = run({
      nodes: [2, 2],
      objects: app("web", { replicas: 4, container: "", service: "trafficDistribution: PreferClose" }),
      traffic: "from: { a: 200/s, b: 200/s }",
      workload: [`load: [{ of: ${WEB}, cpu: ${cpu}, queue: 50 }]`],
      spec: [MANAGED, fails("power", "node: a-w-0")],
      horizon: "9m",
    });
    expect(result.causes?.some(({ kind }) => kind === "hotZone")).toBe(isNamed);
    expect(lastStage(result)).toBe("load");
  });

  it.each([
    ["", true],
    ["bfd: {}", false],
  ])("name the BGP hold time with '%s': %s", (bfd, isNamed) => {
    const spec = [
      entry(`kind: bgp, nodes: [a-w-0, a-w-1], hold: 90s, ${bfd}`),
      fails("power", "node: a-w-0"),
    ];
    const result = run({ objects: app("web", { pod: on("a-w-2") }), spec });
    expect(mainCause(result)?.remedy.includes("hold time below its 1m 30s")).toBe(isNamed);
  });

  it.each([
    ["tolerations: [{ operator: Exists }]", true],
    ["", false],
  ])("name the toleration in '%s': %s", (pod, isNamed) => {
    const result = run({
      objects: app("web", { replicas: 1, pod }),
      spec: [fails("power", `nodeOf: ${WEB}`)],
    });
    expect(mainCause(result)?.remedy.includes("tolerationSeconds")).toBe(isNamed);
  });

  it.each([
    ["{}", true],
    ["{ matchLabels: { app: web } }", false],
  ])("say that a webhook for %s blocks itself: %s", (selector, isNamed) => {
    const rules = '[{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]';
    const webhook = `{ apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: { name: p }, webhooks: [{ name: p.example.com, objectSelector: ${selector}, rules: ${rules}, clientConfig: { service: { namespace: default, name: policy } } }] }`;
    const objects = [
      ...["web", "policy"].flatMap((name) => app(name, { replicas: 1, pod: on("a-w-0") })),
      webhook,
    ];
    const result = run({ objects, spec: [fails("power", "node: a-w-0")], horizon: "10m" });
    expect(mainCause(result)?.remedy).toMatch(isNamed ? /^Exempt the webhook's own/ : /^Keep the webhook/);
  });

  it.each([
    [
      [1, 1],
      ["default/b0", "default/b1"],
    ],
    [[0], undefined],
  ])("say that the budgets %j overlap: %s", (limits, names) => {
    const budgets = limits.map(
      (limit, index) =>
        `{ apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: { name: b${index} }, spec: { maxUnavailable: ${limit}, selector: { matchLabels: { app: web } } } }`,
    );
    const { conditions } = run({
      objects: [...app("web"), ...budgets],
      spec: [fails("drain", `nodeOf: ${WEB}`)],
    });
    expect(
      conditions?.filter(({ facts }) => facts?.blockedBy).map(({ facts }) => facts?.overlappingBudgets),
    ).toEqual([names]);
  });
});

describe("a failure before a Service has first answered", () => {
  it.each([
    ["2m", [], false],
    ["1s", [], true],
    ["2m", ['load: [{ busy: "30%" }]'], false],
    ["1s", ['load: [{ busy: "30%" }]'], true],
  ])("tests the recovery after a start of %s with %j: %s", (startup, load, isTested) => {
    const result = run({
      objects: app("web", { replicas: 1 }),
      workload: [`timings: [{ of: ${WEB}, start: ${startup} }]`, ...load],
      spec: [fails("power", `nodeOf: ${WEB}`, "for: 20s")],
      horizon: "9m",
    });
    expect(wasDownBefore(result, "service/default/web")).toBe(!isTested);
  });
});

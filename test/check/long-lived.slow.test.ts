import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { DAY, MINUTE, SECOND } from "../../src/base/units/time.ts";
import { compareWithBaseline } from "../../src/check/baseline.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { NO_CONFIG, readCheckConfig } from "../../src/check/config.ts";
import { regressions } from "../../src/check/fixes/search.ts";
import { reviewCheck } from "../../src/check/review.ts";
import type { CheckSettings } from "../../src/check/types.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { result } from "../report/check/results.ts";
import { assessed, assessedIn, inputOf } from "./harness.ts";

const SERVICE = "service/default/api";
const labels = { app: "api" };

function api(port: Mapping, annotations: Mapping = {}, service: Mapping = {}): Mapping[] {
  const spread = {
    maxSkew: 1,
    topologyKey: "topology.kubernetes.io/zone",
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: labels },
  };
  const containers = [{ name: "api", image: "registry.example/api:1" }];
  const template = {
    metadata: { labels, annotations },
    spec: { containers, topologySpreadConstraints: [spread] },
  };
  const metadata = { name: "api" };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 3, selector: { matchLabels: labels }, template },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata,
      spec: { selector: labels, ports: [{ port: 80, ...port }], ...service },
    },
  ];
}

const stated = (timeoutUs: number): Partial<CheckSettings> => ({
  connections: [{ of: "service/default/*", timeoutUs, file: "seatrial.yaml", line: 4 }],
});

async function findingOf(manifests: Mapping[], settings: Partial<CheckSettings> = {}) {
  const { findings } = await assessedIn("rollouts", manifests, settings);
  return findings.find(({ rule }) => rule === "long-lived-connections");
}

async function outcomeOfWholeCheck(manifests: Mapping[]) {
  const { findings, assumptions } = await assessed(manifests);
  return {
    finding: findings.find(({ rule }) => rule === "long-lived-connections"),
    isAssumed: assumptions.some(({ text }) => text.includes("new connection")),
  };
}

function clientsOf(manifests: Mapping[], settings: Partial<CheckSettings> = {}) {
  return describeCluster(inputOf(manifests, settings), []).longLived;
}

describe("long-lived connections", () => {
  it.each([{ name: "grpc-api" }, { name: "api", appProtocol: "kubernetes.io/h2c" }, { targetPort: 50_051 }])(
    "are assumed for the port %j",
    (port) => {
      expect(clientsOf(api(port))).toMatchObject([{ service: SERVICE, port: 0 }]);
    },
  );

  it("keep a third of the requests failing until TCP gives up", async () => {
    const { finding, isAssumed } = await outcomeOfWholeCheck(api({ name: "grpc" }));
    expect(finding).toMatchObject({
      severity: "warning",
      figures: { downSeconds: 0, degradedSeconds: 925, lowestSuccessRate: 0.667 },
      condition: { timing: "deadConnection", of: SERVICE },
    });
    expect(finding?.title).toMatch(/33.*15m 25s/);
    expect(finding?.title).toMatchSnapshot();
    expect(isAssumed).toBe(false);
  });

  it("hang after the loss of a node if the Service keeps its requests in their zone", async () => {
    const [deployment = {}, service = {}] = api({ name: "grpc" });
    const spec = {
      selector: labels,
      ports: [{ name: "grpc", port: 80 }],
      trafficDistribution: "PreferClose",
    };
    expect(await findingOf([deployment, { ...service, spec }])).toMatchObject({
      trial: { kind: "nodeFailure" },
      figures: { degradedSeconds: 925, lowestSuccessRate: 0.667 },
    });
  });

  it("are stated as an assumption for other ports", async () => {
    expect(await outcomeOfWholeCheck(api({ name: "grpc-web" }))).toEqual({
      finding: undefined,
      isAssumed: true,
    });
  });

  it("end at the proxy of a mesh, or at an ingress controller", async () => {
    const backend = { service: { name: "api", port: { number: 80 } } };
    const ingress = {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "api" },
      spec: { defaultBackend: backend },
    };
    const port = { name: "grpc" };
    expect(clientsOf([...api(port), ingress])).toEqual([]);
    expect(await findingOf(api(port, { "linkerd.io/inject": "enabled" }))).toBeUndefined();
  });

  it("bypass an ingress controller that serves only another port", async () => {
    const backend = { service: { name: "api", port: { number: 80 } } };
    const ingress = {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: { name: "api" },
      spec: { defaultBackend: backend },
    };
    const ports = [
      { name: "http", port: 80 },
      { name: "grpc", port: 9000 },
    ];
    const finding = await findingOf([...api({}, {}, { ports }), ingress]);
    expect(finding?.why).toMatch(/^Port 9000 /);
  });

  it("hang behind Google's load balancer, but not behind that of AWS", async () => {
    const manifests = api({ name: "grpc" }, {}, { type: "LoadBalancer" });
    const behind = (provider: "aws" | "google"): Partial<CheckSettings> => ({
      cluster: { network: { entryPoints: [{ name: "lb", kind: "cloudLoadBalancer", provider }] } },
    });
    expect((await findingOf(manifests, behind("google")))?.figures.lowestSuccessRate).toBe(0.667);
    expect(clientsOf(manifests, behind("aws"))).toEqual([]);
  });

  it("keep their condition if a call gives no timeout", async () => {
    const [caller] = api({}).map(
      (one) => JSON.parse(JSON.stringify(one).replaceAll('"api"', '"web"')) as Mapping,
    );
    const calls = [{ from: "deployment/default/web", to: "default/api", keepAliveFraction: 0.5 }];
    const finding = await findingOf([...api({ name: "http" }), caller ?? {}], {
      cluster: { workload: { calls } },
    });
    expect(finding?.condition?.timing).toBe("deadConnection");
  });

  it("rule out no fix, and are not new against a release that did not try them", async () => {
    const finding = await findingOf(api({ name: "grpc" }));
    const findings = [present(finding, "a gRPC port has a finding")];
    expect(regressions([], findings)).toEqual([]);
    const statesAgainst = (hasFewerTrials: boolean) => {
      const baseline = {
        file: "old.json",
        findings: [],
        services: [SERVICE],
        workloads: [],
        workers: [],
        unchecked: [],
        hasFewerTrials,
      };
      return [...compareWithBaseline({ ...result(findings), services: [SERVICE] }, baseline).states.values()];
    };
    expect(statesAgainst(true)).toEqual([{ state: "known" }]);
    expect(statesAgainst(false)).toEqual([{ state: "new" }]);
  });

  it("are not the only cause if the Service is down for longer anyway", async () => {
    const [deployment = {}, service = {}] = api({ name: "grpc" });
    const containers = [{ name: "api", image: "registry.example/api:1" }];
    const nodeSelector = { "topology.kubernetes.io/zone": "zone-a" };
    const template = { metadata: { labels }, spec: { containers, nodeSelector } };
    const pinned = { ...deployment, spec: { selector: { matchLabels: labels }, template } };
    expect((await findingOf([pinned, service]))?.why).toContain("stays down after that");
  });

  it("last as long as the user says, on any port and without a condition", async () => {
    const finding = await findingOf(api({ name: "http" }), stated(30 * MINUTE));
    expect(finding?.figures.degradedSeconds).toBe(1800);
    expect((await findingOf(api({}), stated(365 * DAY)))?.title).toContain("for at least 1h");
    expect(finding?.condition).toBeUndefined();
    expect(await findingOf(api({ name: "grpc" }), stated(40 * SECOND))).toBeUndefined();
  });

  it("are validated in seatrial.yaml", () => {
    const problems = new Problems();
    const configOf = (entry: string) => {
      const text = `apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec:\n  connections: [${entry}]\n`;
      return readCheckConfig(
        "seatrial.yaml",
        withTexts(NO_FILES, "", [{ path: "seatrial.yaml", text }]),
        problems,
      );
    };
    const config = configOf("{ of: service/shop/crat, deadConnectionTimeout: 40s }") ?? NO_CONFIG;
    expect(reviewCheck(result([]), { config }).warnings).toEqual([
      expect.stringMatching(/^seatrial.yaml:4: .*no checked Service matches service\/shop\/crat/),
    ]);
    expect(configOf("{ of: cart, deadConnectionTimeout: 0s }")).toBeUndefined();
    expect(problems.list().map(formatProblem)).toHaveLength(2);
  });
});

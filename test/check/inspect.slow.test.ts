import { describe, expect, it } from "vitest";
import type { Omission } from "../../src/base/problem.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { inspectManifests } from "../../src/check/detection/inspect.ts";
import { groupsOf } from "../../src/check/groups.ts";
import { omittedPath } from "../../src/kube/read/omissions.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { serviceClients } from "../../src/kube/rules/service-clients.ts";
import { application, budget, document, type Parts, zoneSpread } from "./fixes/applications.ts";
import { assess, checkedWithFixes, inputOf } from "./harness.ts";

/** Returns `SEVERITY RULE` for each defect. Nothing is simulated. */
function defects(manifests: string): string[] {
  const cluster = describeCluster(inputOf(manifests), []);
  return inspectManifests(cluster, groupsOf(cluster.model), []).map(
    ({ severity, rule }) => `${severity} ${rule}`,
  );
}

/** An application with a second Service, which has these ports. */
function withPorts(ports: readonly Mapping[], parts: Parts = {}, more: Mapping = {}, name = "front"): string {
  const container = { ports: [{ name: "http", containerPort: 8080 }], ...parts.container };
  const service = document("v1", "Service", name, { selector: { app: "web" }, ports, ...more });
  return application("web", { ...parts, container }) + service;
}

const to = (targetPort: string | number, port = 80, name = `p${port}`) => ({ name, port, targetPort });
const sidecar = (more: Mapping): Parts => ({
  pod: { initContainers: [{ name: "proxy", image: "proxy:1", restartPolicy: "Always", ...more }] },
});
const PROXY_PORT = { ports: [{ name: "proxy", containerPort: 9000 }] };

describe("a Service's target port", () => {
  it.each<[string, string | undefined, string]>([
    ["a declared name and number", undefined, withPorts([to("http"), to(8080, 81)])],
    ["a name of a sidecar", undefined, withPorts([to("proxy")], sidecar(PROXY_PORT))],
    [
      "a name of a plain init container",
      "critical",
      withPorts([to("proxy")], sidecar({ ...PROXY_PORT, restartPolicy: undefined })),
    ],
    ["an unknown name", "critical", withPorts([to("web")])],
    [
      "an unknown name without declared ports",
      "critical",
      withPorts([to("http")], { container: { ports: [] } }),
    ],
    ["a name with another protocol", "critical", withPorts([{ ...to("http"), protocol: "UDP" }])],
    ["an unknown name beside a working port", "warning", withPorts([to("http"), to("https", 443)])],
    [
      "an unknown name beside a port for metrics",
      "critical",
      withPorts([to("web"), to(8080, 81, "metrics")]),
    ],
    ["an unknown name for metrics", "info", withPorts([to("http"), to("stats", 81, "metrics")])],
    ["an unknown name of a headless Service", undefined, withPorts([to("web")], {}, { clusterIP: "None" })],
    ["an undeclared number", undefined, withPorts([to(3000)])],
    ["an undeclared number by default", undefined, withPorts([{ port: 80 }])],
  ])("that is %s has the severity %s", (_, severity, manifests) => {
    expect(defects(manifests)).toEqual(severity === undefined ? [] : [`${severity} unreachable-port`]);
  });

  it("is for metrics if it leads to the kube-rbac-proxy of an operator", () => {
    const clientsOf = (name: string, image: string) => {
      const manifests = withPorts([to("proxy", 8443, "https")], sidecar({ ...PROXY_PORT, image }), {}, name);
      return serviceClients(describeCluster(inputOf(manifests), []).model.objects).get(`default/${name}`);
    };
    expect(clientsOf("db-operator", "quay.io/brancz/kube-rbac-proxy:v0.22.1")).toBe("metrics");
    expect(clientsOf("db-operator", "envoy:1")).toBe("inCluster");
    expect(clientsOf("query", "quay.io/brancz/kube-rbac-proxy:v0.22.1")).toBe("inCluster");
  });
});

describe("a PodDisruptionBudget", () => {
  const web = (replicas: number) => application("web", { spec: { replicas } });
  const selecting = (name: string, matchLabels?: Mapping) =>
    document("policy/v1", "PodDisruptionBudget", name, {
      maxUnavailable: 1,
      selector: matchLabels && { matchLabels },
    });
  const inNamespace = (namespace: string, text: string) =>
    text.replaceAll(/^metadata:$/gm, `$&\n  namespace: ${namespace}`);

  it.each<[Mapping, number, boolean]>([
    [{ minAvailable: 0 }, 3, true],
    [{ minAvailable: "0%" }, 3, true],
    [{ minAvailable: "1%" }, 3, false],
    [{ maxUnavailable: 2 }, 2, true],
    [{ maxUnavailable: 2 }, 3, false],
    [{ maxUnavailable: "51%" }, 2, true],
    [{ maxUnavailable: "50%" }, 2, false],
    [{ maxUnavailable: 1 }, 1, false],
    [{}, 3, false],
  ])("with %j and %i replicas allows all evictions: %s", (limit, replicas, isFound) => {
    expect(defects(web(replicas) + budget("web", limit))).toEqual(
      isFound ? ["warning budget-allows-all"] : [],
    );
  });

  it("is compared with the minReplicas of an autoscaler", () => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const autoscaler = document("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
      scaleTargetRef,
      minReplicas: 2,
      maxReplicas: 9,
    });
    expect(defects(web(5) + budget("web", { maxUnavailable: 2 }) + autoscaler)).toEqual([
      "warning budget-allows-all",
    ]);
  });

  it.each<[string, string | undefined, string]>([
    ["has a misspelt label", "warning", web(2) + application("api") + selecting("web-pdb", { app: "wbe" })],
    ["has no selector", "warning", web(2) + selecting("web")],
    [
      "is in another namespace",
      "warning",
      inNamespace("shop", web(2)) + inNamespace("shops", selecting("web", { app: "web" })),
    ],
    [
      "may get its namespace when it is applied",
      "info",
      inNamespace("shop", web(2)) + selecting("web", { app: "web" }),
    ],
    ["may be for pods in other files", "info", web(2) + selecting("db", { cluster: "db" })],
    ["has an empty selector", undefined, web(2) + selecting("all", {})],
    ["selects a workload that is scaled to zero", undefined, web(0) + selecting("web", { app: "web" })],
  ])("that %s has the severity %s", (_, severity, manifests) => {
    expect(defects(manifests)).toEqual(severity === undefined ? [] : [`${severity} budget-without-pods`]);
  });

  it("is not taken for the only workload's while a chart that may have it is missing", async () => {
    const input = inputOf(web(2) + selecting("grafana", { app: "grafana" }));
    const severityWith = async (unread: Omission[]) => {
      const { findings } = await assess({ ...input, unread });
      return findings.find(({ rule }) => rule === "budget-without-pods")?.severity;
    };
    expect(await severityWith([])).toBe("warning");
    expect(await severityWith([omittedPath("charts/grafana", "it is remote")])).toBe("info");
  });
});

describe("a check", () => {
  it("reports defects at their lines and without a replay, and fixes the limit of a budget", async () => {
    const pod = { topologySpreadConstraints: [zoneSpread("web", { nodeTaintsPolicy: "Honor" })] };
    const manifests =
      withPorts([to("web")], { spec: { replicas: 2 }, pod }) +
      budget("web", { minAvailable: 0 }) +
      budget("gone", { minAvailable: 1 });
    const { result } = await checkedWithFixes(inputOf(manifests));
    const lines = manifests.split("\n");
    expect(
      result.findings.map(({ id, subject, line, replay, fix }) => [
        id,
        subject,
        lines[line - 1]?.trim(),
        replay,
        fix?.summary,
      ]),
    ).toEqual([
      [
        "unreachable-port:service/default/front",
        "service/default/front",
        "targetPort: web",
        undefined,
        undefined,
      ],
      [
        "budget-allows-all:poddisruptionbudget/default/web",
        "service/default/web",
        "minAvailable: 0",
        undefined,
        "PodDisruptionBudget web: minAvailable 0 -> maxUnavailable 1",
      ],
      [
        "budget-without-pods:poddisruptionbudget/default/gone",
        "poddisruptionbudget/default/gone",
        "selector:",
        undefined,
        undefined,
      ],
    ]);
  });
});

/**
 * Writes the scenario that stands for a recording's testbed. The backends b1, b2 and b3 are pods on nodes of their
 * own in the centre `a`. Whatever else needs a node, such as a host of keepalived, runs in the centre `b`. The
 * testbed has no Kubernetes, so the kubelet and kube-proxy react without delay.
 */
import type { Model, PolicyModel } from "../../../src/cluster/model/model.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { compile } from "../../../src/scenario/compile/compile.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";

/** The time of the recording's event in the scenario. It leaves time for pods to start, and for earlier events. */
export const EVENT_MS = 40_000;
export const BACKENDS = ["b1", "b2", "b3"] as const;
export const HOSTS = ["d1", "d2"] as const;
export const PROXY_WORKLOAD = "deployment/default/proxy";

export type Fields = Readonly<Record<string, unknown>>;

/** What distinguishes the scenario of one recording. All fields are in the format of scenario files. */
export interface Testbed {
  /** Names the scenario in the checks, because a recording can have several. */
  readonly label: string;
  readonly entryPoints: readonly Fields[];
  readonly failures: readonly Fields[];
  /** Further fields of the Service's `spec`, the backends' container, `spec.kubelet` and `spec.network`. */
  readonly service?: Fields;
  readonly container?: Fields;
  readonly kubelet?: Fields;
  readonly network?: Fields;
  /** Set if the pods run in the centre `b`, so that the nodes of `a` only forward to them. */
  readonly hasRemotePods?: boolean;
  /** Set if all requests of the recorded client share one fate, because of one DNS cache or one hash. */
  readonly isOneClient?: boolean;
}

export const ms = (count: number): string => `${count}ms`;

/** Returns the name of the node of a backend or host. */
export function nodeOf(name: string): string {
  return `${name.startsWith("b") ? "a" : "b"}-${name}-0`;
}

export function compileTestbed(
  testbed: Testbed,
  { intervalMs, observeMs }: { readonly intervalMs: number; readonly observeMs: number },
): { readonly model: Model; readonly policy: PolicyModel } {
  const text = JSON.stringify(scenarioOf(testbed, 1000 / intervalMs, observeMs));
  const files = { readFile: () => text, list: () => undefined };
  const parsed = parseScenario("scenario.yaml", files);
  const compiled = parsed.scenario && compile(parsed.scenario, files);
  const [model, policy] = [compiled?.compiled?.model, compiled?.compiled?.policies[0]];
  if (model !== undefined && policy !== undefined) return { model, policy };
  throw new Error((compiled ?? parsed).problems.list().map(formatProblem).join("\n"));
}

function scenarioOf(testbed: Testbed, ratePerSecond: number, observeMs: number): Fields {
  const { entryPoints, failures, kubelet, network } = testbed;
  const pools = (names: readonly string[]) =>
    names.map((name) => ({ name, count: 1, allocatable: { cpu: "4", memory: "8Gi" } }));
  const centres = [
    { name: "a", nodePools: pools(BACKENDS) },
    { name: "b", nodePools: pools([...HOSTS, "other"]) },
  ];
  const steps = ["sandbox", "imagePull", "container", "relist", "readiness", "termination", "boot"];
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "testbed" },
    spec: {
      warmUp: ms(EVENT_MS / 2),
      horizon: ms(EVENT_MS + observeMs),
      topology: { sites: [{ name: "site", centres }] },
      controlPlane: { managed: true },
      kubelet: { ...Object.fromEntries(steps.map((step) => [step, "0s"])), ...kubelet },
      network: {
        proxySync: "0s",
        proxyMinSyncPeriod: "0s",
        ...(entryPoints.length > 0 && { entryPoints }),
        ...network,
      },
      workload: {
        objects: objectsOf(testbed),
        traffic: [{ service: "default/web", from: { a: `${ratePerSecond}/s` } }],
      },
      failures,
    },
  };
}

function objectsOf({ entryPoints, service, container, hasRemotePods }: Testbed): Fields[] {
  const backends = BACKENDS.map((name) => deployment(name, "web", hasRemotePods ? "other" : name, container));
  const hasProxy = entryPoints.some(({ kind }) => kind === "ingress");
  return [
    ...backends,
    serviceOf("web", service),
    ...(hasProxy ? [deployment("proxy", "proxy", "other"), serviceOf("proxy")] : []),
  ];
}

function deployment(name: string, app: string, node: string, container?: Fields): Fields {
  const labels = { app, name };
  const spec = {
    nodeSelector: { "kubernetes.io/hostname": nodeOf(node) },
    containers: [{ name: "server", image: "server:1", ...container }],
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

function serviceOf(app: string, fields?: Fields): Fields {
  const spec = { selector: { app }, ports: [{ port: 80 }], ...fields };
  return { apiVersion: "v1", kind: "Service", metadata: { name: app }, spec };
}

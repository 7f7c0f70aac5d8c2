/** Small scenario files for tests that run the whole cluster. */

import type { Problem } from "../../src/base/problem.ts";
import { Cluster } from "../../src/cluster/cluster.ts";
import { Invariants } from "../../src/cluster/invariants/invariants.ts";
import type { ScenarioModel } from "../../src/cluster/model/model.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { JsonLocator } from "../../src/kube/read/json-locator.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import type { YamlPath } from "../../src/kube/read/yaml-document.ts";
import { lineAndColumn } from "../../src/kube/read/yaml-parts.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { compile } from "../../src/scenario/compile/compile.ts";
import { type ParsedScenario, parseScenario, validateScenario } from "../../src/scenario/scenario.ts";

export class InvalidScenario extends Error {
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(problems.map(formatProblem).join("\n"));
    this.problems = problems;
  }
}

/**
 * Compiles the YAML text of a scenario. `files` holds the other files that it references. If the scenario is
 * invalid, throws an error that lists the validation messages.
 */
export function compiledOf(text: string, files: Readonly<Record<string, string>> = {}): ScenarioModel {
  const all: Readonly<Record<string, string>> = { ...files, "scenario.yaml": text };
  const from = { readFile: (path: string) => all[path], list: () => undefined };
  const parsed = parseJsonScenario(text) ?? parseScenario("scenario.yaml", from);
  if (parsed.scenario === undefined) throw new InvalidScenario(parsed.problems.list());
  const compiled = compile(parsed.scenario, from);
  if (compiled.compiled === undefined) throw new InvalidScenario(compiled.problems.list());
  return compiled.compiled;
}

/** Reads a scenario that is JSON and extends no other. The YAML parser would take longer than a short simulation. */
function parseJsonScenario(text: string): ParsedScenario | undefined {
  if (!/^\{\s*"/.test(text) || text.includes('"extends"')) return undefined;
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch {
    return undefined;
  }
  const locator = new JsonLocator(text);
  const positionOf = (path: YamlPath) => lineAndColumn(text, locator.offsetOf(path));
  return validateScenario(data, { file: "scenario.yaml", data, positionOf }, new Problems());
}

/** Returns a cluster that has not started yet. */
export function unstartedCluster(compiled: ScenarioModel, replication = 0): Cluster {
  const policy = compiled.policies[0];
  if (policy === undefined) throw new Error("a study has a policy");
  const streams = new RandomStreams(`${compiled.model.seed}/${replication}`);
  return new Cluster(compiled.model, policy, registryWith(), streams, { events: true });
}

/** Returns a started cluster that checks every invariant after every event. If `check` is false, it checks only API changes. */
export function clusterOf(
  compiled: ScenarioModel,
  replication = 0,
  check = true,
): { cluster: Cluster; invariants: Invariants } {
  const cluster = unstartedCluster(compiled, replication);
  const invariants = new Invariants({
    model: compiled.model,
    store: cluster.store,
    etcd: cluster.etcd,
    elections: [cluster.controllerElection, cluster.schedulerElection],
    now: () => cluster.sim.now,
    pods: { addresses: cluster.kubelets.addresses, routes: cluster.traffic.outcomes.routes },
    parts: cluster,
  });
  if (check) cluster.sim.observe(() => invariants.check());
  cluster.start();
  return { cluster, invariants };
}

/**
 * Returns the YAML of a scenario with three centres in two sites. Each centre has `nodes` nodes and its own
 * users. The five etcd members are placed 2+2+1, and one Deployment is spread over the centres. The manifests
 * follow the scenario after a `---FILE---` line.
 */
export function threeCentres(
  failures: string,
  { nodes = 4, replicas = 9, tolerationSeconds = 30, horizon = "10m" } = {},
): string {
  return `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: three-centres }
spec:
  seed: "test"
  replications: 1
  warmUp: 1m
  horizon: ${horizon}
  topology:
    sites:
      - name: metro
        centres:
          - { name: production, racks: 2, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
          - { name: local-dr, racks: 2, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
      - name: away
        centres:
          - { name: remote-dr, racks: 1, nodePools: [{ name: web, count: ${nodes}, allocatable: { cpu: "8", memory: 32Gi, pods: 110 } }] }
    links:
      - { between: [production, local-dr], oneWay: 1ms }
      - { between: [production, remote-dr], oneWay: 15ms }
      - { between: [local-dr, remote-dr], oneWay: 15ms }
  controlPlane:
    etcd: { members: { production: 2, local-dr: 2, remote-dr: 1 } }
    apiServers: { production: 1, local-dr: 1, remote-dr: 1 }
    controllerManager: { instances: [production, local-dr] }
    scheduler: { instances: [production, local-dr] }
  workload:
    manifests: [web.yaml]
    traffic:
      - { service: shop/web, from: { production: 100/s, local-dr: 100/s, remote-dr: 100/s } }
  failures:
${failures}
---FILE---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }
        - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: web } } }
      tolerations:
        - { key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: ${tolerationSeconds} }
        - { key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: ${tolerationSeconds} }
      containers: [{ name: web, image: web, resources: { requests: { cpu: 500m, memory: 512Mi } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`;
}

/** Compiles the scenario that {@link threeCentres} returns. */
export function threeCentresScenario(
  failures: string,
  options: Parameters<typeof threeCentres>[1] = {},
): ScenarioModel {
  const [scenario = "", manifests = ""] = threeCentres(failures, options).split("---FILE---\n");
  return compiledOf(scenario, { "web.yaml": manifests });
}

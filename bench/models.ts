/** Builds scenarios in memory for the benches. */
import { compile } from "../src/scenario/compile/compile.ts";
import { parseScenario } from "../src/scenario/scenario.ts";

/**
 * Compiles a scenario with the given `spec`, whose workload is `apps` (as `apps.yaml`). Returns its model and
 * first policy.
 */
export function modelOf(spec: object, apps: readonly object[]) {
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "bench" },
    spec,
  };
  const files = new Map([
    ["scenario.yaml", JSON.stringify(scenario)],
    ["apps.yaml", apps.map((app) => JSON.stringify(app)).join("\n---\n")],
  ]);
  const source = { readFile: (path: string) => files.get(path), list: () => undefined };
  const parsed = parseScenario("scenario.yaml", source).scenario;
  const compiled = parsed && compile(parsed, source).compiled;
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined)
    throw new Error("the bench's scenario does not compile");
  return { model: compiled.model, policy };
}

/**
 * A topology with `nodes` nodes spread over the centres a, b and c. `pool` holds further fields for each node
 * pool.
 */
export function threeCentres(nodes: number, pool: object): object {
  const centres = ["a", "b", "c"].map((name, i) => ({
    name,
    nodePools: [{ name: "web", count: Math.floor((nodes + i) / 3), ...pool }],
  }));
  return { sites: [{ name: "metro", centres }] };
}

/** A Deployment whose pods have the label `app: name`. `podSpec` holds further fields for the pod spec. */
export function deployment(
  name: string,
  replicas: number,
  { cpuMilli, mebibytes }: { readonly cpuMilli: number; readonly mebibytes: number },
  podSpec: object = {},
) {
  const labels = { app: name };
  const resources = { requests: { cpu: `${cpuMilli}m`, memory: `${mebibytes}Mi` } };
  const spec = { containers: [{ name: "main", image: "app", resources }], ...podSpec };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

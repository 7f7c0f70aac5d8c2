/** A small scenario with two clusters, whose answers can be worked out by hand. */
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import type { RunOptions } from "../../../src/cluster/model/model.ts";
import { runModel, simulate, tablesOf } from "../../../src/cluster/simulate.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { compiledOf } from "../scenarios.ts";

export const WEB = "deployment/default/web";
export const CITY = {
  name: "city",
  centres: ["a", "b"].map((name) => ({ name, nodePools: [nodePool("app", 2)] })),
};
export const REMOTE = { name: "remote", centres: [{ name: "far", nodePools: [nodePool("app", 3)] }] };
export const MAIN = { name: "main", centres: ["city"] };
export const STANDBY = { name: "dr", centres: ["far"] };

export function serviceOf(name: string): object {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app: name }, ports: [{ port: 80 }] },
  };
}

export const WORKLOAD = {
  objects: [workloadOf("web", 4), serviceOf("web")],
  traffic: [{ service: "web", from: { city: "100/s" } }],
};

/** Cluster `main` has centres a and b in the city, where the users are. Cluster `dr` has centre far. */
export function twoClusters(spec: object = {}): object {
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "clusters" },
    spec: {
      replications: 1,
      warmUp: "1m",
      horizon: "10m",
      topology: { sites: [CITY, REMOTE] },
      clusters: [MAIN, STANDBY],
      workload: WORKLOAD,
      ...spec,
    },
  };
}

export function runOf(spec: object = {}, options: RunOptions = {}): Replication {
  const { model, policies } = compiledOf(JSON.stringify(twoClusters(spec)));
  return simulate(model, present(policies[0], "a scenario has a policy"), 0, options);
}

/** Like {@link runOf}, without the further runs that decide which failure or runbook caused or ended an outage. */
export function unpairedRunOf(spec: object = {}, options: RunOptions = {}): Replication {
  const { model, policies } = compiledOf(JSON.stringify(twoClusters(spec)));
  return tablesOf(runModel(model, present(policies[0], "a scenario has a policy"), 0, options), model, 0);
}

/** The file has one value on each line, so that the line of an error tells which it means. */
export function problemsOf(spec: object): { readonly problems: string[]; readonly lines: string[] } {
  const text = JSON.stringify(twoClusters(spec), null, 1);
  const { problems } = loadScenario("scenario.yaml", { readFile: () => text, list: () => undefined });
  const lines = problems.list().map(({ line = 0 }) => text.split("\n")[line - 1]?.trim() ?? "");
  return { problems: problems.list().map((one) => formatProblem(one).replace(/^\S+ /, "")), lines };
}

export function metricOf({ metrics }: Replication, metric: string, of: string): number | undefined {
  return metrics.find((one) => one.metric === metric && one.of === of)?.value;
}

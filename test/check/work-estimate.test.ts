/** A job in the main thread delays Ctrl-C until it ends, so only a short one may run there. */
import { expect, it } from "vitest";
import { workerCount } from "../../src/experiments/runner/worker-count.ts";
import { jobFor } from "./harness.ts";

const web = (replicas: number) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas,
    selector: { matchLabels: { app: "web" } },
    template: { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "web", image: "web" }] } },
  },
});

it.each([
  [3, "estimated", 0],
  [3, 3, 0],
  [500, "estimated", 2],
  [3, 2000, 2],
])("gives one workload with %i replicas on %s nodes %i workers", (replicas, count, workers) => {
  const nodePools = typeof count === "number" && [{ name: "nodes", count, instanceType: "m5.large" }];
  const cluster = nodePools
    ? { topology: { sites: [{ name: "eu", centres: [{ name: "a", nodePools }] }] } }
    : {};
  expect(workerCount({ workers: 2, savesWorkers: true }, jobFor([web(replicas)], { cluster }), 0)).toBe(
    workers,
  );
});

/** An application has one member in each of two clusters. Cluster 0 is the primary one. */
import { expect, it } from "vitest";
import { Members } from "../../../src/cluster/applications/members.ts";
import { DB, modelWith, partly, podRecord } from "../../hand-made.ts";

it.each([
  ["async", ["active", "active"], [0, 1]],
  ["none", ["active", "detached"], [0]],
] as const)("with the replication mode %s, the members are %j", (mode, standings, runningClusters) => {
  const clusters = [0, 1];
  const workloads = [{ workload: DB, role: "member", replicas: 1 }] as const;
  const members = new Members(
    partly({ model: modelWith(), store: { statefulSets: [], deployments: [] }, noise: { uniform: () => 0 } }),
    partly({
      members: workloads,
      instances: clusters.map((cluster) => ({ cluster, members: workloads })),
      acrossClusters: { mode, primary: 0 },
    }),
    () => true,
  );
  for (const cluster of clusters)
    members.add(podRecord(cluster, { cluster, node: 2 * cluster, workload: DB }), "member");
  members.refresh();
  expect(members.all.map(({ standing }) => standing)).toEqual(standings);
  expect(members.running.map(({ cluster }) => cluster)).toEqual(runningClusters);
});

/** Small scenarios in which pods use memory or disk space, with a record of what the kubelets report. */
import type { Shortage } from "../../../src/base/metrics/cause-facts.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

type Mapping = Record<string, unknown>;

export function workload(
  kind: string,
  name: string,
  resources: Mapping = {},
  pod: Mapping = {},
  spec: Mapping = {},
) {
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: "c", image: "c", resources }], ...pod },
  };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template, ...spec },
  };
}

/** Its Jobs start every 10 minutes, and run for 5. */
export function cronJob(name: string, resources: Mapping = {}, pod: Mapping = {}) {
  const template = {
    metadata: { annotations: { "seatrial.dev/duration": "5m" } },
    spec: { restartPolicy: "Never", containers: [{ name: "c", image: "c", resources }], ...pod },
  };
  const spec = { schedule: "*/10 * * * *", jobTemplate: { spec: { backoffLimit: 0, template } } };
  return { apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec };
}

/** The nodes are named dc-w-0 and so on. Each has 4 GiB of memory, and a disk of 100 GiB. */
export function scenarioOf(spec: Mapping, nodes = 1, disks?: readonly Mapping[]): string {
  const allocatable = { cpu: "4", memory: "4Gi", "ephemeral-storage": "90Gi" };
  const sites = [
    { name: "lab", centres: [{ name: "dc", nodePools: [{ name: "w", count: nodes, allocatable }] }] },
  ];
  return JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "growth" },
    spec: { warmUp: "0", horizon: "1h", topology: { sites, disks }, ...spec },
  });
}

interface Report {
  readonly seconds: number;
  readonly of: string;
  readonly cause: string;
  readonly detail: string | undefined;
  readonly shortage: Shortage | undefined;
}

export function started(scenario: string) {
  const { cluster } = clusterOf(compiledOf(scenario), 0, false);
  const reports: Report[] = [];
  const report = cluster.recorder.podFailed.bind(cluster.recorder);
  cluster.recorder.podFailed = (pod, cause, detail, shortage?: Shortage) => {
    reports.push({ seconds: cluster.sim.now / SECOND, of: pod.workload, cause, detail, shortage });
    report(pod, cause, detail);
  };
  const finish = (): ((metric: string, of?: string) => number | undefined) => {
    cluster.sim.run(cluster.core.model.horizonUs);
    const { metrics } = cluster.results(0);
    return (metric, of = "cluster") => metrics.find((one) => one.metric === metric && one.of === of)?.value;
  };
  return { cluster, reports, finish };
}

/** Generates small clusters in which a fix can get in the way of scaling, a drain or a rollout. */
import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { HOST, spread, ZONE } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";

export interface OperatedWorkload {
  readonly name: string;
  /** That of its autoscaler. */
  readonly maximum: number | undefined;
}

export function autoscaler(name: string, minReplicas: number, maxReplicas: number): object {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
  return {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name },
    spec: { minReplicas, maxReplicas, scaleTargetRef },
  };
}

export function budget(name: string, limit: object = { maxUnavailable: 1 }): object {
  const spec = { ...limit, selector: { matchLabels: { app: name } } };
  return { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name }, spec };
}

/** Returns a Deployment whose rollouts need a further pod, and its Service. */
export function surging(name: string, replicas: number, options: Parameters<typeof app>[2]): object[] {
  const [deployment, ...others] = app(name, replicas, options) as { spec: object }[];
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  return [{ ...deployment, spec: { ...deployment?.spec, strategy } }, ...others];
}

/** `workers` has the nodes of each zone. A zone without any gets a tainted node, as the third centre often has. */
export function zonesOf(workers: readonly number[], site = "city"): object {
  const allocatable = { cpu: "4", memory: "32Gi" };
  const taints = [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }];
  const centres = workers.map((count, index) => ({
    name: "abc"[index],
    nodePools: [
      count > 0 ? { name: "w", count, allocatable } : { name: "system", count: 1, allocatable, taints },
    ],
  }));
  return { sites: [{ name: site, centres }] };
}

export function operatedClusterOf(seed: number) {
  const random = new RandomStreams(`operated/${seed}`).stream("choices");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "there is a choice");
  const workers = pick([
    [1, 1],
    [2, 2, 0],
    [2, 1, 0],
    [1, 1, 1],
    [2, 2, 1],
    [2, 1],
  ]);
  const workloads: OperatedWorkload[] = [];
  const manifests = ["web", "api"].flatMap((name) => {
    const replicas = pick([1, 2, 2, 4]);
    const maximum = pick([true, false]) ? replicas + pick([2, 5]) : undefined;
    workloads.push({ name, maximum });
    const pod = pick([{}, {}, spread(name, HOST, "ScheduleAnyway"), spread(name, ZONE, "ScheduleAnyway")]);
    return [
      ...pick([app, surging])(name, replicas, { cpu: pick([0.25, 0.5, 1]), pod }),
      ...(maximum === undefined ? [] : [autoscaler(name, replicas, maximum)]),
      ...pick([[], [budget(name)], [budget(name)], [budget(name, { minAvailable: "50%" })]]),
    ];
  });
  const spec = {
    replications: 1,
    warmUp: "2m",
    horizon: "14m",
    topology: zonesOf(workers),
    controlPlane: { managed: true },
    failures: [{ name: "lost", kind: "power", scope: { eachZone: true }, at: "3m", separateRuns: true }],
    // Shorter tolerations meet only the longer objective, so the other needs replicas and a spread.
    objectives: [{ metric: "rto", of: "*", atMost: pick(["75s", "75s", "3m"]), over: "worst" }],
    workload: {
      manifests: ["app.yaml"],
      traffic: workloads.map(({ name }) => ({ service: `default/${name}`, from: { city: "10/s" } })),
    },
  };
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "shop" },
    spec,
  };
  return { scenario, manifests, workloads };
}

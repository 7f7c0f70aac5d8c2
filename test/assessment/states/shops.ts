/** Builds small shops whose traffic follows the day, and whose pods follow the traffic. */

import { present } from "../../../src/base/assert.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { serviceOf, workloadOf } from "../../small-scenario.ts";
import { HOST, rto, specOf, spread, ZONE } from "../challenge/support.ts";

export interface ShopService {
  readonly name: string;
  readonly replicas: number;
  /** Its work at the lowest traffic. Each pod requests one core, and may use no more. Without it, no load is stated. */
  readonly cores?: number;
  readonly shape?: object;
  /** Fields of the `spec` of a HorizontalPodAutoscaler, whose target is 70 % by default. */
  readonly autoscaler?: object;
}

const REQUESTS_PER_SECOND = 100;

export function cpuTarget(averageUtilization: number): object {
  return { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization } } };
}

/** Each Service must recover within 3m from the loss of a centre. Its pods are always spread evenly over the three. */
export function shopOf(services: readonly ShopService[], more: object = {}) {
  const traffic = services.map(({ name, shape }) => ({
    service: `default/${name}`,
    from: { city: `${REQUESTS_PER_SECOND}/s` },
    timeout: "2s",
    ...(shape && { shape }),
  }));
  const load = services.flatMap(({ name, cores }) =>
    cores === undefined
      ? []
      : { of: `deployment/default/${name}`, cpu: `${(1000 * cores) / REQUESTS_PER_SECOND}ms`, queue: 20 },
  );
  const objectives = [rto("deployment/default/*")];
  return specOf(
    services.flatMap(objectsOf),
    { objectives, ...more },
    { traffic, load, defaultTraffic: undefined },
  );
}

function objectsOf({ name, replicas, autoscaler }: ShopService): object[] {
  const resources = { requests: { cpu: "1", memory: "1Gi" }, limits: { cpu: "1" } };
  const overZones = spread(name, ZONE, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] });
  const constraints = [overZones, spread(name, HOST, "ScheduleAnyway")].flatMap(
    ({ topologySpreadConstraints }) => topologySpreadConstraints,
  );
  const pod = { containers: [{ name, image: name, resources }], topologySpreadConstraints: constraints };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name };
  const scaling = autoscaler && {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name },
    spec: { scaleTargetRef, minReplicas: 1, maxReplicas: 12, metrics: [cpuTarget(70)], ...autoscaler },
  };
  return [workloadOf(name, replicas, pod), serviceOf(name), ...(scaling ? [scaling] : [])];
}

/** Returns a shop, and the hours within the first six of the run at which one of its Services has its peak. */
export function generatedShop(seed: number) {
  const random = new RandomStreams(`shop/${seed}`).stream("choices");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "there is a choice");
  const peakHours: number[] = [];
  const shapeOf = (): object | undefined => {
    const [peak, hour] = [pick([1.5, 2, 3]), pick([1, 2, 3, 5, 14, 16])];
    const kind = pick(["daily", "daily", "daily", "constant"]);
    if (kind === "constant") return undefined;
    if (hour < 6) peakHours.push(hour);
    return { daily: { peak, at: `${hour}h` } };
  };
  const services = ["web", "api"].slice(0, pick([1, 1, 2])).map((name): ShopService => {
    const shape = shapeOf();
    const isAutoscaled = shape === undefined || pick([true, true, false]);
    const autoscaler = {
      minReplicas: pick([1, 2, 3, 3, 6]),
      maxReplicas: pick([6, 12, 12]),
      metrics: [cpuTarget(pick([30, 40, 50, 70]))],
    };
    return {
      name,
      replicas: isAutoscaled ? 6 : pick([3, 6, 9]),
      cores: pick([0.2, 0.4, 0.8, 1.2]),
      ...(shape && { shape }),
      ...(isAutoscaled && { autoscaler }),
    };
  });
  const objectives = [rto("deployment/default/*", { over: pick(["worst", "mean"]) })];
  return { spec: shopOf(services, { objectives }), peakHours, laterHour: pick([0.5, 1.5, 2.5, 4]) };
}

export interface ShopJob {
  readonly schedule: string;
  readonly duration: string;
  readonly name?: string;
  readonly podCount?: number;
  /** Each of its pods requests this many cores. */
  readonly cpu?: number;
  /** Fields of its pods' `spec`. */
  readonly pod?: object;
  /** Fields of the CronJob's `spec`. */
  readonly more?: object;
}

/** Three nodes of 8 cores each run a pod of `web` with 3 cores, which must be back within 10m of the loss of a centre. */
export function shopWithJobs(jobs: readonly ShopJob[], more: object = {}, webPod: object = {}, webCpu = 3) {
  const containersOf = (cpu: number) => [{ name: "main", image: "main", resources: { requests: { cpu } } }];
  const cronJobs = jobs.map(
    ({ schedule, duration, name = "reports", podCount = 3, cpu = 3, pod, more: fields }) => {
      const template = { spec: { restartPolicy: "Never", containers: containersOf(cpu), ...pod } };
      return {
        apiVersion: "batch/v1",
        kind: "CronJob",
        metadata: { name, annotations: { "seatrial.dev/duration": duration } },
        spec: {
          schedule,
          jobTemplate: { spec: { parallelism: podCount, completions: podCount, template } },
          ...fields,
        },
      };
    },
  );
  const serving = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "serving" },
    value: 1000,
  };
  const pod = { containers: containersOf(webCpu), ...spread("web", ZONE, "ScheduleAnyway"), ...webPod };
  const objectives = [rto("deployment/default/web", { metric: "fullCapacity", atMost: "10m" })];
  const objects = [serving, workloadOf("web", 3, pod), serviceOf("web"), ...cronJobs];
  return specOf(objects, { objectives, horizon: "20m", ...more }, {}, { a: 1, b: 1, c: 1 });
}

/** Returns a shop with a nightly Job, and minutes of the day at which a failure can meet that Job. */
export function generatedShopWithJobs(seed: number) {
  const random = new RandomStreams(`jobs/${seed}`).stream("choices");
  const pick = <Item>(items: readonly Item[]): Item =>
    present(items[random.below(items.length)], "there is a choice");
  const hour = pick([1, 2]);
  const job = { schedule: `0 ${hour} * * *`, duration: pick(["2m", "8m", "1h"]), cpu: pick([1, 3]) };
  const spec = shopWithJobs([job], {}, pick([{}, { priorityClassName: "serving" }]));
  return { spec, failureMinutes: [hour * 60 - 5, hour * 60 + 1] };
}

/**
 * Compiles the load model: the CPU and memory that a request uses, and how the request rates change over
 * time.
 */

import { wholeValue } from "../../base/units/quantity.ts";
import { SECOND } from "../../base/units/time.ts";
import { type RequestCost, withMoreWork } from "../../cluster/load/rules/cost.ts";
import type { DemandStep, RatePattern } from "../../cluster/load/rules/demand.ts";
import type { LoadModel, MemoryUse, UsersModel } from "../../cluster/load/rules/model.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { readCsv } from "../../kube/read/csv.ts";
import { readRateSeries } from "../../kube/read/rate-series.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { explicitEntries } from "../busy/calibration.ts";
import { pathBeside } from "../paths.ts";
import { durationUs, fractionOf, fullReference, growthPerSecondOf, quantityOf } from "../scalars.ts";
import type { RequestCostInput, ShapeInput } from "../schema/load.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addProblem, type Place, placeBelow } from "../shape.ts";
import { hasLoadSettings, type ServiceUsers } from "../traffic.ts";
import { runsOf } from "./init-containers.ts";
import { type ObjectContext, type ScenarioObjects, workloadsNamed } from "./objects.ts";

/** The interval at which the request queues are updated. */
const STEP_US = SECOND;

/** The fields that describe requests, and therefore need `cpu`. */
const REQUEST_FIELDS = ["serviceTime", "tasks", "concurrency", "queue", "memoryPerRequest"] as const;

/**
 * Compiles the load model, or returns undefined if the scenario has no load settings. `users` holds the
 * traffic entries of each Service as written, and `traffic` holds the same entries after compilation. `jobs` are
 * the Jobs that the CronJobs create.
 */
export function compileLoad(
  input: WorkloadInput,
  users: readonly ServiceUsers[],
  traffic: readonly TrafficModel[],
  loaded: ScenarioObjects,
  jobs: readonly Job[],
  context: ObjectContext,
): LoadModel | undefined {
  const { load = [], calls = [] } = input;
  const usersWithSettings = users.filter((one) => hasLoadSettings(one));
  const hasTimedCall = calls.some(({ timeout }) => timeout !== undefined);
  if (load.length === 0 && usersWithSettings.length === 0 && !hasTimedCall) return undefined;
  const place = placeBelow(context.place, "workload");
  const costs = new Map<string, RequestCost>();
  const memory = new Map<string, MemoryUse>();
  const background = new Map<string, number>();
  for (const [index, { of, busy, cpu }] of load.entries()) {
    const at = placeBelow(place, "load", index);
    const isBusy = busy !== undefined && cpu === undefined;
    if (of !== undefined && isBusy) workloadsNamed(of, loaded, at, context.problems);
    const message = "expected `of`, which only an entry with `busy` and without `cpu` may leave out";
    if (of === undefined && !isBusy) addProblem(at, [], { message }, context.problems);
  }
  for (const { entry: one, index } of explicitEntries(
    load,
    loaded.objects,
    context.calibration ?? new Map(),
  )) {
    const at = placeBelow(place, "load", index);
    const cost = one.busy === undefined ? costOf(one, at, context) : undefined;
    for (const found of workloadsNamed(one.of ?? "*", loaded, at, context.problems)) {
      const of = subjectOf(found);
      if (one.busy !== undefined) background.set(of, fractionOf(one.busy));
      if ((cost ?? one.memory ?? one.memoryGrowth) === undefined) continue;
      // A second entry with `cpu` replaces the first as a whole. Other entries add to each other.
      const isReplaced = cost !== undefined && costs.has(of);
      const use = memoryUseOf(of, one, isReplaced ? undefined : memory.get(of));
      if (cost !== undefined) costs.set(of, cost);
      for (const run of [found, ...runsOf(found, jobs)]) memory.set(subjectOf(run), use);
    }
  }
  for (const { of, work = 1 } of input.overrides ?? []) {
    const cost = costs.get(fullReference(of));
    if (cost !== undefined) costs.set(fullReference(of), withMoreWork(cost, work));
  }
  const models = new Map<string, UsersModel>();
  for (const { service: name, input: entry, index, fraction } of usersWithSettings) {
    const compiled = traffic.find(({ namespace, service }) => `${namespace}/${service}` === name);
    const rate = (compiled?.ratePerSecond.reduce((sum, one) => sum + one, 0) ?? 0) / fraction;
    const at = placeBelow(place, "traffic", index, "shape");
    models.set(name, {
      demand: demandOf(entry.shape ?? {}, rate, at, context),
      ...(entry.shape?.series !== undefined && { isSeries: true }),
      ...(entry.shape?.bursts === undefined
        ? {}
        : {
            bursts: {
              everyUs: durationUs(entry.shape.bursts.every),
              forUs: durationUs(entry.shape.bursts.for),
              times: entry.shape.bursts.times,
            },
          }),
      timeoutUs: entry.timeout === undefined ? Number.POSITIVE_INFINITY : durationUs(entry.timeout),
      retries: entry.retries ?? 0,
    });
  }
  return { stepUs: STEP_US, costs, memory, users: models, ...(background.size > 0 && { background }) };
}

/** The fields that the entry lacks are taken from `earlier`. */
function memoryUseOf(of: string, { memory, memoryGrowth }: RequestCostInput, earlier?: MemoryUse): MemoryUse {
  return {
    idleBytes: 0,
    growthBytesPerSecond: 0,
    ...earlier,
    of,
    ...(memory !== undefined && { idleBytes: wholeValue(quantityOf(memory)) }),
    ...(memoryGrowth !== undefined && { growthBytesPerSecond: growthPerSecondOf(memoryGrowth) }),
  };
}

function costOf(input: RequestCostInput, place: Place, { problems }: ObjectContext): RequestCost | undefined {
  const { tasks = 1, concurrency = 64, queue, memoryPerRequest = "0" } = input;
  if (input.cpu === undefined) {
    const field = REQUEST_FIELDS.find((one) => input[one] !== undefined);
    if (field !== undefined)
      addProblem(
        place,
        [field],
        { message: "expected cpu beside this field", value: input[field] },
        problems,
      );
    else if ((input.memory ?? input.memoryGrowth) === undefined)
      addProblem(place, [], { message: "expected busy, cpu, memory or memoryGrowth" }, problems);
    return undefined;
  }
  const cpuUs = durationUs(input.cpu);
  const serviceUs = input.serviceTime === undefined ? cpuUs : durationUs(input.serviceTime);
  if (serviceUs < cpuUs || serviceUs === 0) {
    const message =
      serviceUs === 0
        ? "expected a serviceTime above 0, because a request would otherwise cost nothing"
        : `expected at least the CPU time of a request, ${input.cpu}`;
    addProblem(place, ["serviceTime"], { message, value: input.serviceTime }, problems);
  }
  return {
    cpuUs,
    serviceUs: serviceUs / tasks,
    ...(tasks > 1 && { tasks }),
    concurrency,
    ...(input.concurrency !== undefined && { holdsWrites: true }),
    queue: queue ?? Number.POSITIVE_INFINITY,
    memoryPerRequestBytes: wholeValue(quantityOf(memoryPerRequest)),
  };
}

function demandOf(
  shape: ShapeInput,
  ratePerSecond: number,
  place: Place,
  context: ObjectContext,
): RatePattern {
  const { daily, steps, series, holdFrom, holdAt } = shape;
  const input = (steps ?? []).map(({ at, times }) => ({ atUs: durationUs(at), times }));
  checkOrder(input, placeBelow(place, "steps"), context);
  const recorded =
    series === undefined ? [] : readSeries(series, ratePerSecond, placeBelow(place, "series"), context);
  if (steps !== undefined && series !== undefined) {
    addProblem(place, ["series"], { message: "expected either steps or series, not both" }, context.problems);
  }
  const all = series === undefined ? input : recorded;
  return {
    ...(daily === undefined ? {} : { daily: { peak: daily.peak, atUs: durationUs(daily.at) } }),
    ...(all.length === 0 ? {} : { steps: all }),
    ...(holdFrom !== undefined && { heldFromUs: durationUs(holdFrom) }),
    ...(holdAt !== undefined && { heldAtUs: durationUs(holdAt) }),
  };
}

function checkOrder(steps: readonly DemandStep[], place: Place, { problems }: ObjectContext): void {
  steps.forEach(({ atUs }, index) => {
    const before = steps[index - 1];
    if (before !== undefined && before.atUs >= atUs) {
      addProblem(
        place,
        [index, "at"],
        { message: "expected a time later than that of the previous step" },
        problems,
      );
    }
  });
}

/** Reads a CSV time series of requests per second, and converts it to multiples of `ratePerSecond`. */
function readSeries(
  path: string,
  ratePerSecond: number,
  place: Place,
  { file, from, problems }: ObjectContext,
): DemandStep[] {
  const text = from.readFile(pathBeside(file, path));
  if (text === undefined) {
    addProblem(place, [], { message: "expected a file that can be read", value: path }, problems);
    return [];
  }
  if (ratePerSecond <= 0) {
    const message =
      "expected a rate above 0 in `from`, which determines how the series is divided among the centres";
    addProblem(place, [], { message }, problems);
    return [];
  }
  const exported = readRateSeries(text, path, problems);
  if (exported !== undefined)
    return exported.map(({ seconds, rate }) => ({
      atUs: Math.round(seconds * SECOND),
      times: rate / ratePerSecond,
    }));
  const steps: DemandStep[] = [];
  const errorsBefore = problems.errorCount;
  for (const row of readCsv(text, pathBeside(file, path), ["seconds", "requests"], problems)) {
    const atUs = Math.round(row.amount("seconds") * SECOND);
    const requests = row.amount("requests");
    if (!row.ok) continue;
    if (atUs <= (steps.at(-1)?.atUs ?? -1))
      row.problem("seconds", "expected a time later than that of the previous row");
    else steps.push({ atUs, times: requests / ratePerSecond });
  }
  if (problems.errorCount > errorsBefore) return steps;
  const [first] = steps;
  if (first === undefined) {
    addProblem(place, [], { message: "expected at least one row below the header", value: path }, problems);
  } else if (first.atUs > 0) {
    const message = `the first row is at second ${first.atUs / SECOND} of the run, so the rates in \`from\` apply until then`;
    addProblem(place, [], { message, value: path, warning: "overridden" }, problems);
  }
  return steps;
}

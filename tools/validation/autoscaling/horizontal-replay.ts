/**
 * Replays the recorded reconciliations of a HorizontalPodAutoscaler on the simulated controller. Each
 * reconciliation gets the recorded inputs, while the simulated controller keeps its own state between them.
 */

import { horizontalPass } from "../../../src/cluster/autoscaling/rules/horizontal/pass.ts";
import {
  EMPTY_HORIZONTAL_MEMORY,
  type HorizontalFlags,
  type HorizontalMemory,
  type HorizontalPass,
  type HorizontalStatus,
  type MetricsApi,
  NO_STATUS,
  type PodMetric,
  type PodRequests,
  type ScaledPod,
} from "../../../src/cluster/autoscaling/rules/horizontal/types.ts";
import type { HorizontalPodAutoscalerSpec, MetricSpec } from "../../../src/kube/api/autoscaling.ts";
import { Field } from "../../../src/kube/read/field.ts";
import { readHorizontalPodAutoscalerSpec } from "../../../src/kube/read/kinds/autoscaling.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { UnreadableRecording } from "../decisions/recording.ts";
import type { Compare } from "./compare.ts";
import type {
  HorizontalRecording,
  RecordedPass,
  RecordedPod,
  RecordedTemplate,
} from "./horizontal-recording.ts";

const MS_US = 1_000;
const SECOND_US = 1_000_000;

/**
 * Replays the recording and passes each simulated and recorded value to `compare`. Throws {@link
 * UnreadableRecording} if a recorded HPA spec is invalid.
 */
export function replayHorizontal(recording: HorizontalRecording, compare: Compare): void {
  const flags = flagsOf(recording);
  const requests = recording.podTemplates.map(requestsOf);
  const pods = new Map<string, ScaledPod>();
  let spec = readSpec(recording.hpaSpec, flags);
  let memory: HorizontalMemory = EMPTY_HORIZONTAL_MEMORY;
  let status: HorizontalStatus = NO_STATUS;
  recording.steps.forEach((step, index) => {
    if (step.controllerRestart === true) memory = EMPTY_HORIZONTAL_MEMORY;
    if (step.hpaSpec !== undefined) spec = readSpec(step.hpaSpec, flags);
    for (const [name, pod] of Object.entries(step.pods ?? {})) {
      if (pod === null) pods.delete(name);
      else pods.set(name, podOf(name, pod, requests));
    }
    const facts = {
      nowUs: step.t * MS_US,
      spec,
      flags,
      specReplicas: step.specReplicas,
      statusReplicas: step.statusReplicas,
      pods: [...pods.values()],
      metrics: metricsOf(step),
      ambiguousSelector: recording.secondHpaOnSamePods === true,
    };
    const pass = horizontalPass(facts, memory, status);
    comparePass(pass, step, (field, ours, recorded) => compare(index, field, ours, recorded));
    ({ memory, status } = pass);
  });
}

function flagsOf({ controllerFlags, featureGates }: HorizontalRecording): HorizontalFlags {
  return {
    downscaleStabilizationUs: controllerFlags.downscaleStabilizationSeconds * SECOND_US,
    tolerance: controllerFlags.tolerance,
    cpuInitializationPeriodUs: controllerFlags.cpuInitializationPeriodSeconds * SECOND_US,
    initialReadinessDelayUs: controllerFlags.initialReadinessDelaySeconds * SECOND_US,
    scaleToZero: featureGates?.HPAScaleToZero === true,
  };
}

function readSpec(data: unknown, { scaleToZero }: HorizontalFlags): HorizontalPodAutoscalerSpec {
  const problems = new Problems();
  const document = { file: "hpaSpec", data, positionOf: () => ({ line: 1, column: 1 }) };
  const spec = readHorizontalPodAutoscalerSpec(Field.root(document, problems), { scaleToZero });
  if (problems.hasErrors) throw new UnreadableRecording(problems.list().map(formatProblem).join("\n"));
  return spec;
}

function requestsOf({ containers, podCpu, podMemory }: RecordedTemplate): PodRequests {
  const whole = podCpu === undefined && podMemory === undefined ? undefined : amounts(podCpu, podMemory);
  return {
    containers: containers.map(({ name, cpu, memory }) => ({ name, requests: amounts(cpu, memory) })),
    ...(whole === undefined ? {} : { pod: whole }),
  };
}

/**
 * Returns the amounts in thousandths of their unit. CPU is already in millicores, and memory is converted
 * from bytes.
 */
function amounts(cpu: number | undefined, memory: number | undefined): Record<string, number> {
  return {
    ...(cpu === undefined ? {} : { cpu }),
    ...(memory === undefined ? {} : { memory: memory * 1_000 }),
  };
}

function podOf(name: string, pod: RecordedPod, templates: readonly PodRequests[]): ScaledPod {
  const { phase, start, ready, readyAt, deleting, template } = pod;
  return {
    name,
    phase,
    deleting: deleting === true,
    requests: templates[template ?? 0] ?? { containers: [] },
    ...(start === undefined ? {} : { startedAtUs: start * MS_US }),
    ...(ready === undefined ? {} : { ready: { status: ready, sinceUs: (readyAt ?? 0) * MS_US } }),
  };
}

function metricsOf(step: RecordedPass): MetricsApi {
  const sample = { atUs: (step.usageAt ?? 0) * MS_US, windowUs: (step.usageWindow ?? 0) * MS_US };
  const metricOf = (milli: number): PodMetric => ({ milli, ...sample });
  return {
    resource: (resource, container) => {
      if (step.usageError !== undefined || step.usage === undefined) return undefined;
      const values = new Map<string, PodMetric>();
      for (const [pod, containers] of Object.entries(step.usage)) {
        const used = usageOf(containers, resource, container);
        if (used === undefined) return undefined;
        if (used !== "unknown") values.set(pod, metricOf(used));
      }
      return values;
    },
    pods: ({ metric }) => {
      const values = Object.entries(step.podMetrics?.[metric.name] ?? {});
      return values.length === 0 ? undefined : new Map(values.map(([pod, value]) => [pod, metricOf(value)]));
    },
    object: ({ metric }: Extract<MetricSpec, { type: "Object" }>) =>
      step.objectMetrics?.[metric.name] ?? undefined,
    external: ({ metric }) => step.externalMetrics?.[metric.name] ?? undefined,
  };
}

/**
 * Returns a pod's usage of the resource in thousandths of its unit, for one container or summed over all.
 * Returns "unknown" if a container does not report the resource, and undefined if the named container does
 * not exist.
 */
function usageOf(
  containers: NonNullable<RecordedPass["usage"]>[string],
  resource: string,
  container: string | undefined,
): number | "unknown" | undefined {
  const names = container === undefined ? Object.keys(containers) : [container];
  let sum = 0;
  for (const name of names) {
    const usage = containers[name];
    if (usage === undefined) return undefined;
    const { cpu, memory } = amounts(usage.cpu, usage.memory);
    const value = resource === "cpu" ? cpu : resource === "memory" ? memory : undefined;
    if (value === undefined) return "unknown";
    sum += value;
  }
  return sum;
}

/**
 * Compares one simulated reconciliation with the recorded one. Human-readable messages and
 * status.currentMetrics are not compared.
 */
function comparePass(
  pass: HorizontalPass,
  { out }: RecordedPass,
  compare: (field: string, ours: unknown, recorded: unknown) => void,
): void {
  compare(
    "proposals",
    pass.proposals?.map((proposal) => proposal ?? null),
    out.metrics?.map(({ proposal }) => proposal),
  );
  for (const field of ["recommended", "stabilized", "rateLimit", "limited"] as const) {
    compare(field, pass.steps?.[field], out[field]);
  }
  compare("desired", pass.desired, out.desired);
  compare("rescaled", pass.rescaled, out.rescaled);
  compare("statusDesired", pass.status.desiredReplicas, out.statusDesired);
  const { conditions } = pass.status;
  for (const type of ["AbleToScale", "ScalingActive", "ScalingLimited", "ScaledToZero"] as const) {
    const ours = conditions[type];
    const theirs = out.conditions[type];
    compare(type, ours && `${ours.status ? "True" : "False"} ${ours.reason}`, theirs?.join(" "));
  }
}

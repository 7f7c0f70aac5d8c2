/** The former names that the library's objects keep, and where they are. */

import {
  DESIGN_TRIAL,
  PLAN_REPORT,
  REASON,
  SCENARIO_RESULTS,
  WITH_JUDGEMENT,
  WITH_OMISSION,
  WITH_REASONS,
} from "../assessment/released-reasons.js";
import { RECORDED_KINDS } from "../base/failures/failure-kinds.js";
import type { InputMessage } from "../base/problem.js";
import { WITH_ASSUMPTIONS } from "../base/released-assumptions.js";
import { WITH_UNMODELLED } from "../base/released-problems.js";
import { Conversion } from "../base/translation.js";
import { RECORDED_ACTIONS } from "../etcd/standalone/model.js";
import { formatMessage } from "../experiments/input/bad-input.js";
import { WITH_QUESTIONS } from "../remedies/released-questions.js";
import { SCENARIO_ANSWER } from "../report/summary/released-summary.js";

const ETCD = { tickPhase: { synchronized: "together", random: "drawn" } } as const;
const CONTROL_PLANE = {
  etcd: ETCD,
  controllerManager: { endpointRetryFraction: "endpointRetryShare" },
} as const;
const METRICS = { recoveryThreshold: "recoveryShare" } as const;
const ENTRY_POINTS = { $: "doors", kind: { loadBalancer: "balancer" } } as const;
const EJECTION = { maxFraction: "most" } as const;
const KEEP_ALIVE = { keepAliveFraction: "kept" } as const;
const ENTRY_POINT = { entryPoint: "door" } as const;
const OBSERVED = { observed: "seen" } as const;
const OCCURRENCE = { kind: { random: "drawn" } } as const;

export const SCENARIO = {
  spec: {
    actors: {
      do: {
        cordon: OBSERVED,
        uncordon: OBSERVED,
        drain: OBSERVED,
        outOfService: OBSERVED,
        inService: OBSERVED,
        deleteNode: OBSERVED,
        removeMember: OBSERVED,
        upgrade: { nodes: OBSERVED, duration: "takes", concurrency: "atOnce" },
      },
    },
    autoscaling: { metrics: { type: "is" } },
    controlPlane: CONTROL_PLANE,
    failures: { kind: RECORDED_KINDS, scope: { ...ENTRY_POINT, all: ENTRY_POINT } },
    isolation: { preempts: { never: "nobody" } },
    metrics: METRICS,
    network: { entryPoints: { ...ENTRY_POINTS, ejection: EJECTION } },
    plan: { allowPending: "mayWait" },
    workload: { traffic: KEEP_ALIVE, calls: { ...KEEP_ALIVE, fraction: "share" } },
  },
} as const;

export const MODEL = {
  actors: { steps: { nodes: OBSERVED, member: OBSERVED, durationUs: "takesUs", concurrency: "atOnce" } },
  autoscaling: { horizontal: { metrics: { type: "is" } } },
  controlPlane: CONTROL_PLANE,
  discovery: { calls: { fraction: "share" } },
  failures: { kind: RECORDED_KINDS, targets: { kind: ENTRY_POINT }, occurrence: OCCURRENCE },
  metrics: METRICS,
  network: {
    entryPoints: { ...ENTRY_POINTS, passive: EJECTION },
    container: { network: { description: "says" } },
  },
  traffic: KEEP_ALIVE,
} as const;

export const SCENARIO_FILE = { scenario: SCENARIO } as const;
export const PARSED = { scenario: SCENARIO_FILE } as const;
export const WITH_MODEL = { model: MODEL, ...WITH_UNMODELLED } as const;
export const SCENARIO_MODEL = { ...WITH_MODEL, ...WITH_ASSUMPTIONS } as const;
export const COMPILED = { ...PARSED, compiled: { $: "study", ...SCENARIO_MODEL } } as const;
export const RESULT = { header: "study" } as const;
export const WORST_CASE = { failures: { kind: RECORDED_KINDS }, simplifications: REASON } as const;

export const ETCD_VARIANT = {
  etcd: ETCD,
  events: { action: { kind: RECORDED_ACTIONS }, occurrence: OCCURRENCE },
} as const;
export const ETCD_STUDY = { cells: ETCD_VARIANT } as const;
export const WITH_ETCD_STUDY = { study: ETCD_STUDY } as const;

export const EXECUTION = {
  details: {
    ...WITH_MODEL,
    result: { ...RESULT, ...WITH_ETCD_STUDY },
    answer: SCENARIO_ANSWER,
    report: { ...SCENARIO_RESULTS, planned: SCENARIO_RESULTS },
    view: { layouts: { cells: { result: SCENARIO_RESULTS } } },
  },
} as const;

export const CAPACITY_PLAN = { ...WITH_OMISSION, report: PLAN_REPORT, results: WITH_JUDGEMENT } as const;

const DESIGN = { trials: DESIGN_TRIAL } as const;
const WITH_DESIGN = { assessment: DESIGN } as const;
const BASIS = { warnings: new Conversion(formatMessage, (line: string): InputMessage => line) } as const;
export const CHOSEN_DESIGN = {
  ...WITH_OMISSION,
  ...WITH_REASONS,
  basis: BASIS,
  designs: DESIGN,
  best: DESIGN,
} as const;
export const DESIGN_PLAN = {
  ...CHOSEN_DESIGN,
  shown: WITH_DESIGN,
  tradeOffs: { looser: WITH_DESIGN, stricter: WITH_DESIGN },
  conflict: { relaxed: WITH_DESIGN, metBy: DESIGN },
  otherCapacity: { best: DESIGN },
  improvement: { base: DESIGN, changes: WITH_QUESTIONS, reached: WITH_DESIGN },
} as const;

const WITH_PREDICTION = { prediction: { results: SCENARIO_RESULTS } } as const;
export const DRILL = {
  comparison: { ...WITH_JUDGEMENT, ...WITH_PREDICTION, calibrated: WITH_PREDICTION },
} as const;

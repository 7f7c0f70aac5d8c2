/**
 * Derives a scenario's inputs from a drill. An input changes only if the time that it stands for was itself observed.
 * Nothing is fitted to a total, so a difference without such an input remains a difference.
 */

import { sumOf } from "../base/units/lists.ts";
import { valueAt } from "../base/units/plain-data.ts";
import { MINUTE, type Micros, SECOND } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { storeOf, storeRulesOf } from "../cluster/applications/rules/places.ts";
import { assumedStepUs } from "../cluster/applications/rules/procedures.ts";
import { hasOnlyShortShifts, includesTtl, isShiftStep } from "../cluster/entry-points/dns-shifts.ts";
import type { DnsEntryPointModel } from "../cluster/entry-points/rules/model.ts";
import { clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import { gracePeriodsOf } from "../cluster/results/grace-periods.ts";
import { mean } from "../engine/variates.ts";
import { isFormerlyPrintedTime } from "../migration/drill-sheet.ts";
import type { Exercise } from "../outages/exercises.ts";
import { fullReference } from "../scenario/scalars.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import { replicationLag } from "./calibrate-lag.ts";
import { backupInterval, restoreTime } from "./calibrate-restore.ts";
import { type ComparedStage, clusterToleranceUs } from "./compare.ts";
import { mayHaveWaited } from "./dependencies.ts";
import type { Incident } from "./evidence/incident.ts";
import type { Evidence } from "./evidence/read.ts";
import { type Expectation, spreadOf } from "./expected.ts";
import { exactUs, type Moment, type PodHistory, type PodLoss } from "./pod-histories.ts";
import { isRestoreDrill } from "./restore-stages.ts";

export interface Calibration {
  /** The field below `spec`. An object selects the item of a list that has its key and value. */
  readonly path: readonly (string | number | Readonly<Record<string, unknown>>)[];
  readonly label: string;
  readonly beforeUs: Micros;
  readonly valueUs: Micros;
  readonly source: string;
  /** The id of a stage that may include other waits. The input changes only if the simulated stage then agrees. */
  readonly explains?: string;
  /** The DNS names whose TTL follows the shifts of traffic. The file has to state that, or the new value could hide the TTL. */
  readonly ttlsAfterSteps?: readonly string[];
}

export interface CalibrationSources {
  readonly spec: ScenarioSpec;
  readonly model: Model;
  readonly exercise: Exercise;
  readonly expectation: Expectation;
  readonly rows: readonly ComparedStage[];
  readonly evidence: readonly Evidence[];
  readonly incident: Incident | undefined;
  /** The workloads of the scenario, and those of them whose pods wait for a volume. */
  readonly known: Readonly<Record<"workloads" | "withClaims", ReadonlySet<string>>>;
}

export function calibrationsOf(sources: CalibrationSources): Calibration[] {
  const rows = sources.rows.filter((row) => !isAsPrinted(row) && !row.isWithinResolution);
  return [
    ...gracePeriod(sources),
    ...podTimings(sources),
    ...attachTime(sources),
    ...rows.flatMap((row) => [
      ...failoverTime(row, sources),
      ...(isRestoreDrill(sources.exercise) ? backupInterval : replicationLag)(row, sources),
      ...restoreTime(row, sources),
      ...manualTime(row, sources),
    ]),
  ]
    .map((one) => ({ ...one, valueUs: Math.max(0, Math.round(one.valueUs / SECOND)) * SECOND }))
    .filter(({ beforeUs, valueUs }) => Math.abs(valueUs - beforeUs) >= SECOND);
}

/** Returns the fixed times of runbooks that the drill has measured and found right. They keep their values. */
export function confirmationsOf(sources: CalibrationSources): Calibration[] {
  const isFixed = ({ path: [, actor, ...below] }: Calibration): boolean => {
    const written = sources.spec.actors?.find(({ name }) => name === valueAt(actor, ["name"]));
    return (
      typeof valueAt(
        written,
        below.filter((step) => typeof step !== "object"),
      ) === "string"
    );
  };
  return sources.rows
    .filter(
      ({ stage, isWithinResolution }) => ["decision", "step"].includes(stage.kind) && !isWithinResolution,
    )
    .filter(isAsPrinted)
    .flatMap((row) => manualTime(row, sources))
    .filter(isFixed)
    .map((one) => ({ ...one, valueUs: one.beforeUs }));
}

/** The sheet rounds its expected times, and one that was confirmed must not replace a distribution. */
function isAsPrinted({ expected, measuredUs }: ComparedStage): boolean {
  if (expected === undefined || measuredUs === undefined) return false;
  return Math.abs(measuredUs - expected.expectedUs) < SECOND || isFormerlyPrintedTime(measuredUs, expected);
}

/** On average, a node fails 5 s after it renewed its Lease, and the controller checks 2.5 s after the deadline. */
const DETECTION_LEAD_US = 2.5 * SECOND;
/** A longer delay more likely comes from a wrong beginning, or from a control plane that was down. */
const GRACE_PERIOD_MAX_US = 5 * MINUTE + 30 * SECOND;

function gracePeriod({ rows, model, expectation, evidence, exercise }: CalibrationSources): Calibration[] {
  const detections = rows.filter(({ stage }) => stage.kind === "detection");
  const first = detections.find(({ stage }) => stage.index === 0);
  const detected = spreadOf(detections.flatMap(({ observed }) => observed?.atUs ?? []));
  if (first?.observed === undefined) return [];
  const beforeUs = Math.max(...gracePeriodsOf(model));
  const label = "nodeMonitorGracePeriod";
  const input = { path: ["controlPlane", "controllerManager", label], label, beforeUs };
  for (const { file, gracePeriodUs: valueUs } of evidence)
    if (valueUs !== undefined)
      return [{ ...input, valueUs, source: `${file}, the flag of kube-controller-manager` }];
  if (detected === undefined) return [];
  const valueUs = detected.medianUs + DETECTION_LEAD_US;
  const differs = ["longer", "shorter", "not expected"].includes(first.result);
  const isPlausible =
    valueUs > model.kubelet.leaseRenewUs &&
    valueUs <= (expectation.losesLeader ? beforeUs : GRACE_PERIOD_MAX_US);
  const source = `${first.observed.source}, the time until NotReady`;
  return isSilent(exercise) && differs && isPlausible ? [{ ...input, valueUs, source }] : [];
}

/** Whether only a timeout reveals the failure. Otherwise the kubelet, the provider or a closed connection does. */
function isSilent({ failure }: Exercise): boolean {
  return ["power", "isolate", "apiUnreachable"].includes(failure?.kind ?? "");
}

interface Sample {
  readonly of: string;
  readonly field: "start" | "ready" | "stop";
  readonly us: Micros;
  readonly endUs: Micros | undefined;
  readonly source: string;
}

function podTimings(sources: CalibrationSources): Calibration[] {
  const { rows, incident, known } = sources;
  const fromSheet = rows.flatMap(
    ({ stage: { kind, of, after }, observed, from, measuredUs: us, isWithinResolution }): Sample | [] => {
      if (isWithinResolution) return [];
      const isOwnTime = kind === "ready" || (kind === "start" && !known.withClaims.has(of));
      if (!isOwnTime || observed?.object !== "" || from !== after || us === undefined) return [];
      return { of, field: kind, us, endUs: observed.atUs, source: observed.source };
    },
  );
  const samples = [
    ...fromSheet,
    ...(incident?.losses ?? []).flatMap((loss) => samplesOf(loss, sources)),
  ].filter((one) => one.field !== "ready" || !mayHaveWaited(one, sources));
  return [...Map.groupBy(samples, ({ of, field }) => `${of} ${field}`).values()].flatMap((own) => {
    const valueUs = spreadOf(own.map(({ us }) => us))?.medianUs;
    const median = own.find(({ us }) => us === valueUs);
    if (median === undefined || !known.workloads.has(median.of)) return [];
    const { of, field, us, source } = median;
    const beforeUs = currentUs(median, sources);
    if (Math.abs(us - beforeUs) <= clusterToleranceUs(beforeUs)) return [];
    // A start time that agrees as a whole may make up for a volume's attachment.
    const compared = rows.filter(
      ({ stage, measuredUs }) => stage.kind === field && stage.of === of && measuredUs !== undefined,
    );
    if (compared.length > 0 && compared.every(({ result }) => result === "agrees")) return [];
    return {
      path: ["workload", "timings", { of }, field],
      label: `${field} time of ${nameText(of)}`,
      beforeUs,
      valueUs: us,
      source: own.length > 1 ? `${source}, the median of ${own.length} pods` : source,
    };
  });
}

function samplesOf(
  { lost, successor, node, evicted }: PodLoss,
  { known, incident }: CalibrationSources,
): Sample[] {
  const { workload: of } = lost;
  const between = (field: Sample["field"], pod: PodHistory, from?: Moment, to?: Moment): Sample[] => {
    const us = (exactUs(to) ?? Number.NaN) - (exactUs(from) ?? Number.NaN);
    return us > -SECOND ? [{ of, field, us, endUs: to?.atUs, source: `${to?.source}, pod ${pod.pod}` }] : [];
  };
  const wasRunning = lost.since.started !== undefined || lost.since.scheduled === undefined;
  // No event marks the end of a pod. But a StatefulSet's next pod, and a pod that preempts, wait for nothing else.
  const gone =
    node?.isDrained && successor?.pod === lost.pod
      ? (successor.since.created ?? successor.since.scheduled)
      : soleVictimEnd(lost, incident?.pods ?? []);
  const stop = wasRunning ? between("stop", lost, evicted, gone) : [];
  // A crash or a failed pull is not the usual start of a pod.
  if (successor === undefined || (successor !== lost && successor.since.failing)) return stop;
  const { scheduled, attached, started, ready } = successor.since;
  const unblocked =
    attached ?? (known.withClaims.has(of) ? undefined : successor === lost ? node?.back : scheduled);
  return [
    ...stop,
    ...between("start", successor, unblocked, started),
    ...between("ready", successor, started, ready),
  ];
}

function soleVictimEnd(victim: PodHistory, pods: readonly PodHistory[]): Moment | undefined {
  const by = victim.since.preempted?.by;
  if (
    by === undefined ||
    pods.some((one) => one.since.preempted?.by === by && one.workload !== victim.workload)
  )
    return undefined;
  return pods.find(({ uid, pod, node }) => (uid === by || pod === by) && node === victim.node)?.since
    .scheduled;
}

function currentUs({ of, field }: Sample, { model, rows }: CalibrationSources): Micros {
  const [own] = clustersOf(model).flatMap((cluster) => cluster.model.kubelet.timings?.get(of) ?? []);
  const { start, terminationUs } = own ?? model.kubelet;
  if (field === "stop") return mean(terminationUs);
  if (field === "start") return sumOf([start.sandboxUs, start.imagePullUs, start.containerUs], mean);
  // Without a time of its own, the probes decide.
  const simulated = rows.find(
    ({ stage, from }) => stage.kind === "ready" && stage.of === of && from === stage.after,
  );
  return own?.readyUs ? mean(own.readyUs) : (simulated?.expected?.medianUs ?? mean(start.readinessUs));
}

/** No event marks the end of a detachment. A volume waits for that if it first fails to attach, or keeps its node. */
function attachTime({ incident, model, rows }: CalibrationSources): Calibration[] {
  const samples = (incident?.losses ?? []).flatMap(({ lost, successor }) => {
    const { scheduled, attached, attachFailed } = successor?.since ?? {};
    const [fromUs, toUs] = [exactUs(scheduled), exactUs(attached)];
    if (attachFailed || successor?.node === lost.node || fromUs === undefined || toUs === undefined)
      return [];
    return { valueUs: toUs - fromUs, source: `${attached?.source}, pod ${successor?.pod}` };
  });
  const [fastest] = samples.sort((a, b) => a.valueUs - b.valueUs);
  const beforeUs = mean(model.controlPlane.controllerManager.attachUs);
  const agrees = rows.every(({ stage, result }) => !stage.hasVolume || result === "agrees");
  if (agrees || !fastest || Math.abs(fastest.valueUs - beforeUs) <= clusterToleranceUs(beforeUs)) return [];
  const path = ["controlPlane", "controllerManager", "attach"];
  return [{ ...fastest, path, label: "time to attach a volume", beforeUs }];
}

/** A DNS record has no such input: it depends on the period, the timeout and the threshold of its checks. */
function failoverTime(row: ComparedStage, { spec, model, exercise }: CalibrationSources): Calibration[] {
  const { stage, observed, from, measuredUs = 0, expected, result } = row;
  if (!observed || !expected || from !== stage.after || (result !== "longer" && result !== "shorter"))
    return [];
  const { id, kind, of } = stage;
  const set = (path: Calibration["path"], beforeUs: Micros, valueUs = measuredUs): Calibration[] => [
    {
      path,
      label: `${path.at(-1)}${of && ` of ${nameText(of)}`}`,
      beforeUs,
      valueUs,
      source: observed.source,
      explains: id,
    },
  ];
  if (kind === "entryFailover") return set(["network", "entryFailover"], mean(model.network.entryFailoverUs));
  if (kind === "dnsCaches" && spec.network?.entryPoints?.some(({ name }) => name === of))
    return withTtlsAfterSteps(
      set(["network", "entryPoints", { name: of }, "ttl"], expected.medianUs),
      model,
      (dns) => dns.name === of && hasOnlyShortShifts(dns, model.actors),
    );
  const store = storeRulesOf(model).find(({ name }) => name === of);
  if (kind !== "failover" || store === undefined || !isSilent(exercise)) return [];
  const [detectionUs, promotionUs] = [mean(store.detectionUs), mean(store.promotionUs)];
  const external = spec.external?.find(({ name }) => of === `external/${name}`);
  const storage = spec.storage?.find((one) => of === `storageclass/${one.class}`);
  if (external) return set(["external", { name: external.name }, "failover"], detectionUs + promotionUs);
  if (storage) return set(["storage", { class: storage.class }, "failover"], detectionUs + promotionUs);
  if (store.isPlaced || measuredUs < promotionUs + SECOND) return [];
  const rule = spec.applications?.rules?.findLast((one) => [one.of].flat().map(fullReference).includes(of));
  return set(
    ["applications", "rules", { of: rule?.of ?? of }, "detection"],
    detectionUs,
    measuredUs - promotionUs,
  );
}

/** These steps take as long as the cluster needs, which no time of people explains. */
const WAITING_STEPS: readonly string[] = ["waitUntil", "drain", "upgrade"];

function manualTime(row: ComparedStage, { spec, model, exercise }: CalibrationSources): Calibration[] {
  const { stage, observed, from, measuredUs, expected, result } = row;
  if (observed === undefined || measuredUs === undefined || stage.restores) return [];
  const differenceUs = measuredUs - (expected?.medianUs ?? measuredUs);
  const { kind, of: name, index = 0, systemUs } = stage;
  const input = { label: `time ${stage.text}`, source: observed.source };
  if (stage.id === "repair") {
    // A drill is undone at will. An earlier repair would only shorten the outages that the study tests.
    const failure = spec.failures?.find((one) => one.name === exercise.name && typeof one.for === "string");
    const beforeUs = expected?.medianUs ?? Infinity;
    const path = ["failures", { name: exercise.name }, "for"];
    return failure && !stage.isPlanned && measuredUs > beforeUs
      ? [{ ...input, path, beforeUs, valueUs: measuredUs }]
      : [];
  }
  const [actor, written] = [
    model.actors.find((one) => one.name === name),
    spec.actors?.find((one) => one.name === name),
  ];
  if (actor === undefined || written === undefined) return [];
  const set = (path: Calibration["path"], beforeUs: Micros, valueUs: Micros): Calibration[] => [
    { ...input, path: ["actors", { name }, ...path], beforeUs, valueUs },
  ];
  const { trigger, afterUs, steps } = actor;
  if (
    kind === "trigger" &&
    trigger.kind === "at" &&
    trigger.timesUs.length === 1 &&
    observed.atUs !== undefined
  )
    return set(["at"], trigger.timesUs[0] ?? 0, exercise.atUs + observed.atUs);
  if (from !== stage.after) return [];
  if (kind === "trigger" && trigger.kind === "outage" && (result !== "agrees" || differenceUs > 0))
    return set(["when", trigger.state.kind, "for"], trigger.forUs, trigger.forUs + differenceUs);
  if (kind === "decision") return set(["after"], mean(afterUs), measuredUs);
  const step = kind === "step" && steps.length === written.do.length ? steps[index] : undefined;
  if (step === undefined || systemUs === undefined || WAITING_STEPS.includes(step.kind)) return [];
  if (step.kind === "wait") return set(["do", index, "wait"], step.forUs, Math.max(SECOND, measuredUs));
  // A duration replaces the assumed time of a promotion, apart from the part that a failover has too.
  const store = "of" in step && step.of && !step.takesUs ? storeOf(step.of, storeRulesOf(model)) : undefined;
  const assumedUs = store && assumedStepUs(store, step.kind);
  const replacedUs = store && assumedUs && systemUs >= assumedUs ? assumedUs - mean(store.promotionUs) : 0;
  const beforeUs = step.takesUs ? mean(step.takesUs) : Math.max(0, replacedUs);
  return withTtlsAfterSteps(
    set(["do", index, "duration"], beforeUs, measuredUs - systemUs + replacedUs),
    model,
    (dns) => isShiftStep(step) && dns.stepsIncludeTtl === undefined && !includesTtl(dns, beforeUs),
  );
}

function withTtlsAfterSteps(
  calibrations: Calibration[],
  { network }: Model,
  followsSteps: (dns: DnsEntryPointModel) => boolean,
): Calibration[] {
  const ttlsAfterSteps = (network.entryPoints ?? []).flatMap((entry) =>
    entry.kind === "dns" && followsSteps(entry) ? entry.name : [],
  );
  if (ttlsAfterSteps.length === 0) return calibrations;
  return calibrations.map((calibration) => ({ ...calibration, ttlsAfterSteps }));
}

/**
 * Validation rules that go beyond the schema but need only the scenario file itself. Checks that need the
 * manifests are in compile/.
 */

import { DISK_SCOPES, FAILURE_KIND_NAMES, FAILURE_KINDS, hasTrait } from "../base/failures/failure-kinds.ts";
import { SECOND } from "../base/units/time.ts";
import type { WarningKind } from "../base/warnings.ts";
import { mean } from "../engine/variates.ts";
import type { Problems } from "../kube/read/problems.ts";
import { nodeLimitText, SIMULATION_LIMITS, type SizeLimits } from "../kube/read/size-limits.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { declaredMetricsOf } from "./declared-metrics.ts";
import { ETCD_DEFAULTS, SCENARIO_DEFAULTS } from "./defaults.ts";
import { PARAMETER_GROUPS } from "./failure-parameters.ts";
import { keysGiven } from "./fields.ts";
import { checkIsolation } from "./isolation-checks.ts";
import { leaderElectionProblems } from "./leader-election.ts";
import { checkMetricName, checkObjectiveFields } from "./objectives.ts";
import { checkProcurement } from "./procurement.ts";
import { durationUs, variateUs } from "./scalars.ts";
import type { FailureInput, ScopeInput } from "./schema/failures.ts";
import type { Scenario, ScenarioSpec } from "./schema/scenario.ts";
import { addProblem, type Place } from "./shape.ts";
import { unusedFields } from "./unused-fields.ts";

type Report = (
  path: YamlPath,
  message: string,
  details?: { value?: unknown; suggestion?: string | undefined; warning?: WarningKind },
) => void;

/** Adds an error or a warning to `problems` for each rule that the scenario breaks. */
export function checkScenario(
  { scenario, ...source }: Pick<Place, "document" | "writtenAt"> & { readonly scenario: Scenario },
  problems: Problems,
  limits = SIMULATION_LIMITS,
): void {
  const { spec } = scenario;
  const report: Report = (path, message, details = {}) =>
    addProblem({ ...source, at: ["spec"] }, path, { message, ...details }, problems);
  // The reader of a file has resolved and removed the field, so a study or a program has set it.
  if (spec.extends !== undefined)
    report(
      ["extends"],
      "expected this field only in a scenario file; to compare such files, use seatrial compare",
    );
  checkNames(spec, report);
  checkNodeCount(spec, limits, report);
  checkTimes(spec, report);
  checkEtcd(spec, report);
  checkControlPlanePlacement(spec, report);
  checkLeaderElection(spec, report);
  checkIdealMode(spec, report);
  for (const [index, failure] of (spec.failures ?? []).entries()) checkFailure(failure, index, spec, report);
  checkObjectiveFields(spec.objectives ?? [], report);
  for (const { name, path } of declaredMetricsOf(spec)) checkMetricName(name, path, report);
  checkIsolation(spec.isolation ?? [], (path, message, details) =>
    report(["isolation", ...path], message, details),
  );
  checkPolicies(spec, report);
  checkProcurement(spec.topology, report);
  for (const { path, reason } of unusedFields(spec))
    report(path, `this has no effect ${reason}`, { warning: "noEffect" });
  const { plan } = spec;
  if (plan?.min !== undefined && plan.max !== undefined && plan.min > plan.max)
    report(["plan", "min"], "expected min to be at most max", { value: plan.min });
}

function checkNodeCount(spec: ScenarioSpec, limits: SizeLimits, report: Report): void {
  const pools = (spec.topology?.sites ?? []).flatMap((site, s) =>
    site.centres.flatMap(({ nodePools = [] }, c) =>
      nodePools.map(({ count }, p) => ({
        count,
        path: ["topology", "sites", s, "centres", c, "nodePools", p, "count"],
      })),
    ),
  );
  const total = pools.reduce((sum, { count }) => sum + count, 0);
  if (total <= limits.nodes) return;
  const { count, path } = pools.reduce((a, b) => (b.count > a.count ? b : a));
  report(path, `${nodeLimitText(limits)}, got ${total}; this pool is the largest, with ${count}`);
}

function checkNames(spec: ScenarioSpec, report: Report): void {
  const sites = spec.topology?.sites ?? [];
  const centres = sites.flatMap((site, s) =>
    site.centres.map((centre, c) => ({ ...centre, path: ["topology", "sites", s, "centres", c] })),
  );
  checkUnique(
    sites.map(({ name }, s) => ({ name, path: ["topology", "sites", s, "name"] })),
    "site",
    report,
  );
  checkUnique(
    centres.map(({ name, path }) => ({ name, path: [...path, "name"] })),
    "centre",
    report,
  );
  for (const { nodePools = [], path } of centres) {
    checkUnique(
      nodePools.map(({ name }, p) => ({ name, path: [...path, "nodePools", p, "name"] })),
      "pool",
      report,
    );
  }
  const checkUniqueIn = (
    list: readonly { readonly name?: string | undefined }[],
    path: YamlPath,
    what: string,
  ): void => {
    const given = list.flatMap(({ name }, index) =>
      name === undefined ? [] : [{ name, path: [...path, index, "name"] }],
    );
    checkUnique(given, what, report);
  };
  checkUniqueIn(spec.workload?.arrivals ?? [], ["workload", "arrivals"], "arrival stream");
  checkUniqueIn(spec.failures ?? [], ["failures"], "failure");
  const policies = (spec.policies ?? []).map((policy, index) =>
    typeof policy === "string"
      ? { name: policy, path: ["policies", index] }
      : { name: policy.name, path: ["policies", index, "name"] },
  );
  checkUnique(policies, "policy", report);
}

function checkUnique(
  items: readonly { readonly name: string; readonly path: YamlPath }[],
  what: string,
  report: Report,
): void {
  const seen = new Set<string>();
  for (const { name, path } of items) {
    if (seen.has(name)) report(path, `expected each ${what} to have a unique name`, { value: name });
    seen.add(name);
  }
}

/** Reports a warm-up that is too long, and warns of whatever is scheduled after the horizon. */
export function checkTimes(spec: ScenarioSpec, report: Report): void {
  const horizonUs = durationUs(spec.horizon);
  const warmUp = spec.warmUp ?? SCENARIO_DEFAULTS.warmUp;
  if (durationUs(warmUp) >= horizonUs)
    report(["warmUp"], `expected warmUp to be below the horizon of ${spec.horizon}`, { value: warmUp });
  const warnIfLate = (path: YamlPath, input: string | undefined, what: string): void => {
    if (input === undefined || durationUs(input) < horizonUs) return;
    report(path, `${what} at or after the horizon of ${spec.horizon}, so it has no effect`, {
      value: input,
      warning: "afterHorizon",
    });
  };
  for (const [index, arrival] of (spec.workload?.arrivals ?? []).entries()) {
    const path = ["workload", "arrivals", index];
    warnIfLate([...path, "start"], arrival.start, "starts");
    const startUs = durationUs(arrival.start ?? "0");
    if (arrival.end !== undefined && durationUs(arrival.end) <= startUs) {
      report([...path, "end"], "expected end to be after start", { value: arrival.end });
    }
  }
  for (const [index, rollout] of (spec.workload?.rollouts ?? []).entries()) {
    warnIfLate(["workload", "rollouts", index, "at"], rollout.at, "occurs");
  }
  for (const [index, { at }] of (spec.topology?.joining ?? []).entries())
    warnIfLate(["topology", "joining", index, "at"], at, "occurs");
  for (const [index, { at = [] }] of (spec.actors ?? []).entries())
    for (const time of [at].flat()) warnIfLate(["actors", index, "at"], time, "occurs");
  for (const [index, { shape }] of (spec.workload?.traffic ?? []).entries())
    for (const [nth, { at }] of (shape?.steps ?? []).entries())
      warnIfLate(["workload", "traffic", index, "shape", "steps", nth, "at"], at, "occurs");
  for (const [index, failure] of (spec.failures ?? []).entries()) {
    const { at, start, every, notBefore } = failure;
    warnIfLate(["failures", index, "notBefore"], notBefore, "starts");
    // A run that finishes its jobs can still reach these times.
    const times = spec.finishJobs === true ? [] : (at ?? []);
    if (typeof times === "string") warnIfLate(["failures", index, "at"], times, "occurs");
    else for (const [i, time] of times.entries()) warnIfLate(["failures", index, "at", i], time, "occurs");
    if (start !== undefined) warnIfLate(["failures", index, "start"], start, "occurs");
    else warnIfLate(["failures", index, "every"], every, "occurs");
  }
}

/** The limits that etcd enforces (server/embed/config.go). */
const ELECTION_TICKS_MIN = 5;
const ELECTION_TIMEOUT_MAX_US = 50 * SECOND;

function checkEtcd(spec: ScenarioSpec, report: Report): void {
  const etcd = spec.controlPlane?.etcd ?? {};
  const electionTimeout = etcd.electionTimeout ?? ETCD_DEFAULTS.electionTimeout;
  const heartbeatInterval = etcd.heartbeatInterval ?? ETCD_DEFAULTS.heartbeatInterval;
  const path = [
    "controlPlane",
    "etcd",
    etcd.electionTimeout === undefined ? "heartbeatInterval" : "electionTimeout",
  ];
  if (durationUs(electionTimeout) < ELECTION_TICKS_MIN * durationUs(heartbeatInterval)) {
    const message = `expected electionTimeout to be at least ${ELECTION_TICKS_MIN} × heartbeatInterval (${heartbeatInterval}), as etcd requires`;
    report(path, message, { value: electionTimeout });
  } else if (durationUs(electionTimeout) > ELECTION_TIMEOUT_MAX_US) {
    report(path, "expected electionTimeout to be at most 50s, as etcd requires", { value: electionTimeout });
  }
  if (etcd.members === undefined) return;
  const count = Object.values(etcd.members).reduce((sum, members) => sum + members, 0);
  const members = ["controlPlane", "etcd", "members"];
  if (count === 0) report(members, "expected at least one etcd member");
  else if (count % 2 === 0) {
    const message = `${count} members tolerate no more failures than ${count - 1}; use an odd number`;
    report(members, message, { warning: "weakDesign" });
  }
}

/** Checks that the fields that place the control plane do not contradict each other. */
function checkControlPlanePlacement({ controlPlane = {} }: ScenarioSpec, report: Report): void {
  const { managed, nodes, apiServers, etcd = {} } = controlPlane;
  const refuse = (given: unknown, path: readonly string[], other: string): void => {
    if (given !== undefined)
      report(["controlPlane", ...path], `expected no ${path.join(".")} together with ${other}`);
  };
  if (managed === true) {
    for (const field of ["nodes", "apiServers", "etcd"] as const)
      refuse(controlPlane[field], [field], "managed: true");
    for (const component of ["controllerManager", "scheduler"] as const)
      refuse(controlPlane[component]?.instances, [component, "instances"], "managed: true");
    return;
  }
  if (nodes !== undefined) refuse(apiServers, ["apiServers"], "nodes");
  if (etcd.external === true) {
    for (const field of keysGiven(etcd))
      if (field !== "external") refuse(true, ["etcd", field], "etcd.external: true");
  } else if (etcd.nodes !== undefined) refuse(etcd.members, ["etcd", "members"], "etcd.nodes");
  if ((etcd.external === true || etcd.nodes !== undefined) && (nodes ?? apiServers) === undefined)
    report(["controlPlane"], "expected nodes or apiServers, to say where the API servers run");
}

function checkLeaderElection(spec: ScenarioSpec, report: Report): void {
  const input = spec.controlPlane?.controllerManager?.leaderElection;
  for (const { field, message, value } of leaderElectionProblems(input ?? {})) {
    report(["controlPlane", "controllerManager", "leaderElection", field], message, { value });
  }
}

function checkIdealMode(spec: ScenarioSpec, report: Report): void {
  if (spec.controlPlane?.mode !== "ideal") return;
  if ((spec.failures ?? []).length > 0)
    report(["failures"], "expected no failures with controlPlane.mode: ideal; set it to full");
  if (spec.workload?.defaultTraffic !== undefined) {
    report(["workload", "defaultTraffic"], "expected no traffic with controlPlane.mode: ideal");
  }
  if ((spec.workload?.traffic ?? []).length > 0) {
    report(["workload", "traffic"], "expected no traffic with controlPlane.mode: ideal");
  }
  if ((spec.topology?.joining ?? []).length > 0) {
    report(
      ["topology", "joining"],
      "expected controlPlane.mode full, because nodes cannot join in ideal mode",
    );
  }
}

/**
 * The failure scopes that may use `timeToFailure: published`, which takes its failure rates from
 * `PUBLISHED_RATES`.
 */
const SCOPES_WITH_PUBLISHED_RATES = [
  "node",
  "eachNode",
  "rack",
  "eachRack",
  "centre",
  "eachCentre",
  "between",
  "eachLink",
];

function checkFailure(failure: FailureInput, index: number, spec: ScenarioSpec, report: Report): void {
  const { kind, loss, timeToFailure } = failure;
  checkFailureParameters(failure, index, report);
  checkFailureTimes(failure, index, spec, report);
  if (hasTrait(kind, "damagesData")) checkDamageTimes(failure, index, report);
  else checkFailureRates(failure, index, spec, report);
  const [scopeKey = ""] = keysGiven(failure.scope);
  if (timeToFailure === "published" && !SCOPES_WITH_PUBLISHED_RATES.includes(scopeKey)) {
    const message = `expected a distribution, because "published" rates exist only for the scopes ${SCOPES_WITH_PUBLISHED_RATES.join(", ")}`;
    report(["failures", index, "timeToFailure"], message, { value: timeToFailure });
  }
  const scopes = failure.scope.all ?? [failure.scope];
  const isDisk = scopes.every((one) => DISK_SCOPES.some((scope) => keysGiven(one).includes(scope)));
  if (hasTrait(kind, "slowsDisks") && isDisk && loss !== undefined)
    report(["failures", index, "loss"], "expected only latency, because loss does not apply to a slow disk", {
      value: loss,
    });
  const allowedScopes: readonly (keyof ScopeInput)[] = FAILURE_KINDS[kind].scopes;
  for (const [nth, one] of scopes.entries()) {
    const [scope] = keysGiven(one);
    if (scope === undefined || allowedScopes.some((key) => key === scope)) continue;
    const path = ["failures", index, "scope", ...(failure.scope.all === undefined ? [] : ["all", nth])];
    const message = `expected a scope that ${kind} can affect: one of ${allowedScopes.join(", ")}`;
    report(path, message, { value: scope });
  }
  const last =
    failure.every === undefined
      ? undefined
      : lastOccurrenceUs(failure.every, failure.count ?? 1, failure.start);
  if (last !== undefined && last >= durationUs(spec.horizon)) {
    const message = `the last of the ${failure.count} occurrences is at or after the horizon of ${spec.horizon}`;
    report(["failures", index, "count"], message, { value: failure.count, warning: "afterHorizon" });
  }
}

function checkDamageTimes(failure: FailureInput, index: number, report: Report): void {
  const refuse = (field: keyof FailureInput, reason: string): void => {
    if (failure[field] === undefined) return;
    const message = `expected this field only with other kinds than ${failure.kind}, because ${reason}`;
    report(["failures", index, field], message, { value: failure[field] });
  };
  for (const field of ["for", "timeToRepair"] as const)
    refuse(field, "a repair does not undo damage; a step restoreData does");
  for (const field of ["every", "timeToFailure"] as const)
    refuse(field, "damage is noticed at a fixed time (at)");
}

/** The largest expected number of occurrences of one random failure in a run. */
const OCCURRENCES_MAX = 100_000;

function checkFailureTimes(failure: FailureInput, index: number, spec: ScenarioSpec, report: Report): void {
  const { at, start, every, timeToFailure, notBefore = "0", for: repair = failure.timeToRepair } = failure;
  const isRandom = at === undefined && timeToFailure !== undefined;
  if (isRandom && timeToFailure !== "published" && repair !== undefined) {
    const cycleUs = mean(variateUs(timeToFailure)) + mean(variateUs(repair));
    if (cycleUs * OCCURRENCES_MAX < durationUs(spec.horizon) - durationUs(notBefore)) {
      const message = `expected a longer time to failure or to repair, because the failure would occur more than ${OCCURRENCES_MAX} times in a run`;
      report(["failures", index, "timeToFailure"], message, { value: timeToFailure });
    }
  }
  const { warmUp = SCENARIO_DEFAULTS.warmUp } = spec;
  const [field, times] =
    every === undefined ? ["at", at ?? []] : start === undefined ? ["every", every] : ["start", start];
  const early = [times].flat().find((time) => durationUs(time) < durationUs(warmUp));
  if (early === undefined || durationUs(warmUp) >= durationUs(spec.horizon)) return;
  const message = `occurs during the warm-up of ${warmUp}, so metrics such as availability leave out its effect until then`;
  report(["failures", index, field], message, { value: early, warning: "failureInWarmUp" });
}

/** Checks a failure that has both `at` and `timeToFailure`, and so counts towards the yearly availability. */
function checkFailureRates(failure: FailureInput, index: number, spec: ScenarioSpec, report: Report): void {
  const { at, timeToFailure, scope, separateRuns, for: repair = failure.timeToRepair } = failure;
  if (at === undefined || timeToFailure === undefined) return;
  const path = ["failures", index, "timeToFailure"];
  if (Array.isArray(at) && at.length > 1) {
    const message = "expected a single time, because timeToFailure says how often the failure occurs";
    report(["failures", index, "at"], message, { value: at });
  }
  if (timeToFailure !== "published") {
    if (repair === undefined)
      report(path, "expected timeToRepair as well, because the downtime per year depends on it");
    if (mean(variateUs(timeToFailure)) === 0)
      report(path, "expected a time to failure above 0", { value: timeToFailure });
  }
  const isAlone = spec.failures?.length === 1 && !keysGiven(scope).some((key) => key.startsWith("each"));
  if (!isAlone && separateRuns !== true)
    report(
      path,
      "expected separateRuns: true as well, because each failure with at and timeToFailure needs runs of its own",
    );
}

function checkFailureParameters(failure: FailureInput, index: number, report: Report): void {
  for (const [group, { fields, missing }] of Object.entries(PARAMETER_GROUPS)) {
    const kinds = FAILURE_KIND_NAMES.filter((kind) => FAILURE_KINDS[kind].parameters === group);
    const given = fields.filter((field) => failure[field] !== undefined);
    if (kinds.includes(failure.kind)) {
      if (given.length === 0 && missing !== undefined) report(["failures", index], missing);
      continue;
    }
    for (const field of given) {
      const message = `expected ${field} only with kind: ${kinds.join(" or ")}`;
      report(["failures", index, field], message, { value: failure[field] });
    }
  }
  const { kind, scope, carrier } = failure;
  const isOneWay = [scope, ...(scope.all ?? [])].some(({ link }) => link !== undefined);
  if (carrier !== undefined && (kind !== "linkDown" || isOneWay)) {
    const message = "expected carrier only with kind: linkDown in both directions (between or eachLink)";
    report(["failures", index, "carrier"], message, { value: carrier });
  }
}

function lastOccurrenceUs(every: string, count: number, start: string | undefined): number {
  return durationUs(start ?? every) + (count - 1) * durationUs(every);
}

function checkPolicies(spec: ScenarioSpec, report: Report): void {
  for (const [index, policy] of (spec.policies ?? []).entries()) {
    if (typeof policy === "string") continue;
    if (policy.command !== undefined && policy.file === undefined)
      report(["policies", index, "command"], "expected also file, the program that the command runs");
    if (policy.configuration === undefined) continue;
    if (policy.plugin === undefined && policy.file === undefined) continue;
    report(["policies", index], "expected either configuration or plugin and file, not both");
  }
}

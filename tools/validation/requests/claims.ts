/** Reads from the findings of `check` what they say about one Service in one recorded incident. */
import type { CheckResult, Finding, Trial, TrialOutcome } from "../../../src/base/check/result.ts";
import { parseSubject } from "../../../src/base/metrics/subject.ts";
import { DEFAULT_RATE } from "../../../src/scenario/invented-rates.ts";
import { type Harm, withCallees } from "./recorded.ts";
import type { Recording } from "./recording.ts";

const SIMULATED_REQUESTS_PER_SECOND = Number.parseFloat(DEFAULT_RATE);

const OPEN_ENDED: Harm = { downSeconds: Infinity, degradedSeconds: Infinity, failedFraction: 1 };

/** One trial of a finding. A time is Infinity if the outage lasts until the repair. */
export interface Claim extends Harm {
  readonly finding: Finding;
  /**
   * - `certain`: the finding says that this happens in the recorded incident.
   * - `possible`: it says that this can happen, with bad luck or under its `condition`.
   * - `related`: it reports a failure that takes another number of the pods, as only the worst trial has figures.
   */
  readonly strength: "certain" | "possible" | "related";
  /** False if the figures are those of a Service that this one calls. */
  readonly isOwn: boolean;
}

/** Returns the claims, the most harmful first. Only a snapshot `knowsPlacement`. */
export function claimsAbout(
  { findings }: CheckResult,
  recording: Recording,
  service: string,
  knowsPlacement: boolean,
  connection: "new" | "longLived" = "new",
): Claim[] {
  const subject = `service/${recording.standIns.namespace}/${service}`;
  const claims = findings
    .filter(({ affected }) => affected.includes(subject))
    .filter(({ rule }) => (rule === "long-lived-connections") === (connection === "longLived"))
    .flatMap((finding) =>
      outcomesFor(finding, recording).map((outcome): Claim => {
        const isCertain = !outcome.isAvoidable && !outcome.condition && recording.incident.kind !== "apply";
        const isSame = isSameTrial(recording, finding, outcome, knowsPlacement);
        const strength = !isSame ? "related" : isCertain ? "certain" : "possible";
        return { finding, strength, isOwn: finding.subject === subject, ...harmOf(outcome) };
      }),
    );
  return [...claims, ...forcedDrains(findings, recording, subject)].sort(
    (a, b) => b.downSeconds - a.downSeconds || b.degradedSeconds - a.degradedSeconds,
  );
}

/** An upgrade deletes the pods that a budget holds. The finding that this drain never ends accounts for the harm. */
function forcedDrains(findings: readonly Finding[], recording: Recording, subject: string): Claim[] {
  const left = recording.truth.actions.flatMap(([, , what]) => what.split("left: ")[1]?.split(/[, ]+/) ?? []);
  const needed = withCallees(recording, parseSubject(subject).name);
  return findings
    .filter(({ trial, figures, subject: blocked }) => {
      const { name } = parseSubject(blocked);
      const isLeft = needed.includes(name) && left.some((pod) => pod.startsWith(`${name}-`));
      return trial.kind === "drain" && figures.neverEnds && isLeft;
    })
    .map((finding) => ({ finding, strength: "possible", isOwn: finding.subject === subject, ...OPEN_ENDED }));
}

/** Whether the incident took or replaced a pod of the Service. */
export function isHit(recording: Recording, service: string): boolean {
  const { incident } = recording;
  if (incident.kind === "apply") return true;
  if (incident.kind === "rollout") return incident.targets.includes(service);
  const places = "target" in incident ? [incident.target] : incident.targets;
  return places.some((place) => podsIn(recording, service, place) > 0);
}

/** `check` skips a node whose zone shows all there is to see, so the outage of a zone can stand for it. */
function outcomesFor(finding: Finding, recording: Recording): TrialOutcome[] {
  const { kind } = recording.incident;
  if (!isHit(recording, parseSubject(finding.subject).name)) return [];
  const ofKind = (wanted: Trial["kind"]): TrialOutcome[] =>
    [finding, ...finding.otherTrials].filter(
      ({ trial, figures }) => trial.kind === wanted && figures.lowestSuccessRate < 1,
    );
  const own = ofKind(kind === "apply" ? "rollout" : kind);
  return own.length === 0 && kind === "nodeFailure" ? ofKind("zoneOutage") : own;
}

/** Two failures are equivalent for a Service if they take the same number of its pods. */
function isSameTrial(
  recording: Recording,
  finding: Finding,
  { trial, figures }: TrialOutcome,
  knowsPlacement: boolean,
): boolean {
  const { incident } = recording;
  if (!("target" in incident)) return true;
  // The replacement for the pod of one node can stay in its zone, so only a partial failure is the same in both.
  if (trial.kind !== incident.kind && (!knowsPlacement || figures.downSeconds > 0)) return false;
  if (!knowsPlacement) return true;
  const { name } = parseSubject(finding.subject);
  return podsIn(recording, name, trial.target) === podsIn(recording, name, incident.target);
}

/** `place` is a node or a zone. */
function podsIn({ truth, zoneByNode }: Recording, service: string, place: string): number {
  return (truth.readyBefore[service] ?? []).filter((node) => node === place || zoneByNode.get(node) === place)
    .length;
}

function harmOf({ figures }: TrialOutcome): Harm {
  const { downSeconds, degradedSeconds, failedRequests, lowestSuccessRate, untilRepair } = figures;
  if (untilRepair) return OPEN_ENDED;
  const sent = degradedSeconds * SIMULATED_REQUESTS_PER_SECOND;
  // The count is rounded, which matters in a short episode.
  return {
    downSeconds,
    degradedSeconds,
    failedFraction: Math.min(1 - lowestSuccessRate, failedRequests / (sent || 1)),
  };
}

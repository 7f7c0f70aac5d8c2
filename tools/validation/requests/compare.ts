/** Compares `check` with one recording, Service by Service. */
import type { CheckResult } from "../../../src/base/check/result.ts";
import { type Checks, manifestsOf } from "./checks.ts";
import { type Claim, claimsAbout, isHit } from "./claims.ts";
import { type Harm, type RecordedHarm, recordedHarm, withCallees } from "./recorded.ts";
import type { Recording } from "./recording.ts";
import { type Evidence, type Judgement, judgeWithoutTimings, judgeWithTimings } from "./verdicts.ts";

interface Comparison {
  /** Runs the checks, and returns a function that lists their claims about a Service. */
  claims(recording: Recording, checks: Checks): Promise<(service: string) => Claim[]>;
  judge(evidence: Evidence): Judgement;
}

/** Each comparison judges every pair of Service and incident, and has its own counts. */
export const COMPARISONS = {
  "true timings": { claims: claimsWithTimings, judge: judgeWithTimings },
  "manifests alone": { claims: claimsOfManifests, judge: judgeWithoutTimings },
} as const satisfies Record<string, Comparison>;

export interface Pair extends Judgement {
  readonly comparison: string;
  readonly folder: string;
  readonly service: string;
  readonly recorded: Harm & Pick<RecordedHarm, "failedRequests">;
}

/** Services that the incident did not hit are left out, unless their requests failed. */
export async function compareRecording(recording: Recording, checks: Checks): Promise<Pair[]> {
  const { folder, incident, truth } = recording;
  const services = Object.keys(truth.services)
    .map((service) => ({ service, recorded: recordedHarm(recording, service) }))
    .filter(
      ({ service, recorded }) =>
        recorded.failedRequests > 0 || withCallees(recording, service).some((one) => isHit(recording, one)),
    );
  const pairs: Pair[] = [];
  for (const [comparison, { claims, judge }] of Object.entries(COMPARISONS)) {
    const claimsOf = await claims(recording, checks);
    for (const { service, recorded } of services) {
      const evidence = {
        recorded,
        claims: claimsOf(service),
        isFailure: "target" in incident,
        seconds: truth.seconds,
      };
      pairs.push({ comparison, folder, service, recorded, ...judge(evidence) });
    }
  }
  return pairs;
}

async function claimsWithTimings(
  recording: Recording,
  checks: Checks,
): Promise<(service: string) => Claim[]> {
  const { incident, snapshot, standIns } = recording;
  const before = await checks.run({ text: snapshot }, standIns);
  const claimsIn = (result: CheckResult, service: string): Claim[] => [
    ...claimsAbout(result, recording, service, true),
    ...dropsInCallees(result, recording, service),
  ];
  if (incident.kind !== "apply") return (service) => claimsIn(before, service);
  // The new manifests decide how the rollout proceeds, but the old pods still stop in their own way.
  const after = await checks.run({ folder: incident.folder }, standIns);
  return (service) => [
    ...claimsIn(after, service),
    ...claimsIn(before, service).filter(({ finding }) => finding.severity === "info"),
  ];
}

/** A finding about a few dropped requests does not list the callers, in which they fail too. */
function dropsInCallees(result: CheckResult, recording: Recording, service: string): Claim[] {
  return withCallees(recording, service)
    .slice(1)
    .flatMap((callee) => claimsAbout(result, recording, callee, true))
    .filter(({ finding }) => finding.severity === "info")
    .map((claim) => ({ ...claim, strength: "possible", isOwn: false }));
}

async function claimsOfManifests(
  recording: Recording,
  checks: Checks,
): Promise<(service: string) => Claim[]> {
  const { incident } = recording;
  const result = await checks.run(
    incident.kind === "apply" ? { folder: incident.folder } : manifestsOf(recording),
  );
  return (service) => claimsAbout(result, recording, service, false);
}

/** Decides whether the claims of `check` about a Service agree with its recorded requests. */
import type { Claim } from "./claims.ts";
import type { Harm, RecordedHarm } from "./recorded.ts";

// The tolerances are those of the recordings' README.
const TOLERANCE_SECONDS = 15;
const TOLERANCE_FRACTION = 0.15;
const FAILED_FRACTION_TOLERANCE = 0.1;
const SHORT_EPISODE_SECONDS = 3;
/** Every replicated Service has a dip until a lost node is marked NotReady. It needs no finding below this length. */
const USUAL_DIP_SECONDS = 70;
/** A Service counts as down in a recording once this many requests in a row have failed. */
const DOWN_REQUESTS_MIN = 16;
/** If fewer failures than this are expected, more than one recording in 150 has none (Poisson). */
const VISIBLE_FAILURES_MIN = 5;

export const MISSES = ["missed", "false", "wrong figure"] as const;

export type Verdict = "agrees" | "quiet" | (typeof MISSES)[number];

export interface Judgement {
  readonly verdict: Verdict;
  /** The claim that decided the verdict. */
  readonly claim?: Claim | undefined;
}

export interface Evidence {
  readonly recorded: RecordedHarm;
  /** The most harmful first. */
  readonly claims: readonly Claim[];
  /** True for the loss of a node or zone. */
  readonly isFailure: boolean;
  /** The length of the recording. */
  readonly seconds: number;
}

/** With the true timings, every harm needs a finding, and the figures must match. */
export function judgeWithTimings(evidence: Evidence): Judgement {
  const { recorded, claims } = evidence;
  const certain = claims.find(({ strength }) => strength === "certain");
  const verdict = certain ? compare(certain, evidence) : needsFinding(evidence) ? "missed" : "quiet";
  if (verdict === "agrees" || verdict === "quiet" || verdict === "false") return { verdict, claim: certain };
  // Bad luck can only make it worse than what is certain.
  const isWorse =
    certain === undefined || isDown(recorded, recorded) || recorded.degradedSeconds > certain.degradedSeconds;
  const bound = claims.find((claim) => claim.strength !== "certain" && isWorse && isBound(claim, recorded));
  if (bound !== undefined) return { verdict: "agrees", claim: bound };
  return { verdict, claim: certain ?? claims[0] };
}

/** From the manifests alone, a total outage needs a finding, and what a finding states plainly must have happened. */
export function judgeWithoutTimings({ recorded, claims }: Evidence): Judgement {
  const wrong = claims.find(
    (claim) =>
      claim.strength === "certain" &&
      (recorded.failedRequests === 0 || (isDown(claim, recorded) && recorded.downSeconds === 0)),
  );
  if (wrong !== undefined) return { verdict: "false", claim: wrong };
  if (recorded.downSeconds === 0) return { verdict: "quiet" };
  const claim = claims.find((one) => isDown(one, recorded));
  return claim === undefined ? { verdict: "missed", claim: claims[0] } : { verdict: "agrees", claim };
}

function needsFinding({ recorded, isFailure }: Evidence): boolean {
  if (recorded.downSeconds > 0) return true;
  return isFailure ? recorded.degradedSeconds >= USUAL_DIP_SECONDS : recorded.failedRequests > 0;
}

function compare(claim: Claim, { recorded, seconds }: Evidence): Verdict {
  if (recorded.failedRequests === 0) {
    const expected = claim.degradedSeconds * claim.failedFraction * recorded.requestsPerSecond;
    return expected < VISIBLE_FAILURES_MIN ? "quiet" : "false";
  }
  if (isDown(claim, recorded) !== recorded.downSeconds > 0)
    return recorded.downSeconds > 0 ? "missed" : "false";
  // A partial failure can resume after the end of a recording, when the lost pods are replaced.
  const mayResume = recorded.isCutShort && recorded.downSeconds === 0;
  const hasTimes = mayResume
    ? isBound(claim, recorded)
    : (["downSeconds", "degradedSeconds"] as const).every(
        (time) => Math.abs(Math.min(claim[time], seconds) - recorded[time]) <= toleranceOf(recorded[time]),
      );
  // A caller also loses requests for reasons of its own.
  const hasFraction =
    !claim.isOwn ||
    recorded.longestEpisodeSeconds < SHORT_EPISODE_SECONDS ||
    Math.abs(claim.failedFraction - recorded.failedFraction) <= FAILED_FRACTION_TOLERANCE;
  return hasTimes && hasFraction ? "agrees" : "wrong figure";
}

/** Whether the recorded harm is at most the claimed one. A total outage must be claimed for this very incident. */
function isBound(claim: Claim, recorded: RecordedHarm): boolean {
  const isTotal = isDown(claim, recorded);
  if (
    claim.strength === "related" ? isTotal || recorded.downSeconds > 0 : !isTotal && recorded.downSeconds > 0
  )
    return false;
  const reaches = (claimed: number, seconds: number): boolean => claimed >= seconds - toleranceOf(seconds);
  // Drains in an unlucky order fail the same requests in less time.
  const stretch =
    claim.strength === "possible" ? Math.max(1, claim.failedFraction / recorded.failedFraction) : 1;
  return (
    reaches(claim.downSeconds, recorded.downSeconds) &&
    reaches(claim.degradedSeconds * stretch, recorded.degradedSeconds)
  );
}

/** Whether the recording's clients would count this as a total outage. */
function isDown({ downSeconds }: Harm, { requestsPerSecond }: RecordedHarm): boolean {
  return downSeconds * requestsPerSecond >= DOWN_REQUESTS_MIN;
}

function toleranceOf(seconds: number): number {
  return Math.max(TOLERANCE_SECONDS, TOLERANCE_FRACTION * seconds);
}

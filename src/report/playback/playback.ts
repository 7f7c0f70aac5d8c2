/** What the map and the inspector know about one run: its recording, and sentences that explain it. */
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Recording } from "../../base/playback/recording.ts";
import { MILLISECOND, type Micros } from "../../base/units/time.ts";
import { rankCauses } from "../causes.ts";
import { conditionSentences } from "../condition-sentences.ts";

export interface Playback extends Recording {
  readonly policy: string;
  readonly replication: number;
  /** The cause that fails the most requests per second comes first. */
  readonly causes: readonly PlaybackCause[];
  readonly conditions: readonly PlaybackCondition[];
}

/** A period in seconds. `to` is null if it lasts until the end of the run. */
export interface Period {
  readonly from: number;
  readonly to: number | null;
}

/** A row of causes.csv. */
export interface PlaybackCause extends Period {
  /** The Service whose requests fail, as `service/NAMESPACE/NAME`. */
  readonly service: string;
  /** The object at fault, such as `deployment/shop/db`. */
  readonly object: string;
  readonly sentence: string;
  /** A sentence, or "". */
  readonly remedy: string;
}

/** A row of conditions.csv. */
export interface PlaybackCondition extends Period {
  readonly of: string;
  /** Set if it holds in one of several clusters. */
  readonly cluster?: string;
  readonly sentence: string;
}

export type RecordedRun = Pick<
  CompactRun,
  | "policy"
  | "replication"
  | "recording"
  | "causes"
  | "conditions"
  | "failures"
  | "metrics"
  | "warnings"
  | "facts"
  | "requests"
  | "outages"
>;

/** A playback explains this many causes, the largest ones, and as many conditions, the first ones. */
const SENTENCES_MAX = 300;

/** Returns undefined if the run was simulated without the option `playback`. */
export function playbackOf(run: RecordedRun): Playback | undefined {
  if (run.recording === undefined) return undefined;
  const { policy, replication } = run;
  const recording = JSON.parse(run.recording) as Recording;
  return { ...recording, policy, replication, causes: causesOf(run), conditions: conditionsOf(run) };
}

function causesOf({ replication, causes, conditions = [] }: RecordedRun): PlaybackCause[] {
  const rateOf = (row: (typeof causes)[number]): number =>
    row.failedRequests / Math.max(1, row.untilUs - row.fromUs);
  return causes
    .filter(({ failedRequests }) => failedRequests >= 1)
    .sort((a, b) => b.failedRequests - a.failedRequests)
    .slice(0, SENTENCES_MAX)
    .sort((a, b) => rateOf(b) - rateOf(a))
    .flatMap((row) =>
      rankCauses([{ replication, causes: [row], conditions }]).map(({ sentence, remedy }) => ({
        ...periodOf(row.fromUs, row.ongoing ? null : row.untilUs),
        service: row.of,
        object: row.object,
        sentence,
        remedy,
      })),
    );
}

function conditionsOf(run: RecordedRun): PlaybackCondition[] {
  // The causes and the groups of Pending pods say the same for each point in time.
  const rows = (run.conditions ?? []).filter(
    ({ condition }) => condition !== "unscheduled" && condition !== "unanswered",
  );
  return rows.slice(0, SENTENCES_MAX).flatMap((row) =>
    conditionSentences({ runs: [{ ...run, conditions: [row] }] }, run.policy).map((sentence) => ({
      ...periodOf(row.fromUs, row.untilUs),
      of: row.of,
      ...(row.cluster !== undefined && { cluster: row.cluster }),
      sentence,
    })),
  );
}

/** Rounds as the recording does. */
function periodOf(fromUs: Micros, untilUs: Micros | null): Period {
  const secondsOf = (us: Micros): number => Math.floor(us / MILLISECOND) / 1_000;
  return { from: secondsOf(fromUs), to: untilUs === null ? null : secondsOf(untilUs) };
}

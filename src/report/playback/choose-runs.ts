/** Chooses the runs that a report can play back. */
import type { CompactRun } from "../../base/metrics/replication.ts";
import type { Summary } from "../summary/types.ts";
import { type Playback, playbackOf, type RecordedRun } from "./playback.ts";

export interface LabelledPlayback {
  /** `first` is the baseline's first run, which is shown if no run stands out. */
  readonly label: "worst" | "median" | "first";
  readonly playback: Playback;
}

/** Runs other than the first are included only while all recordings together are at most this long. */
const BYTES_MAX = 2_000_000;

type Run = RecordedRun & Pick<CompactRun, "requests">;

/** Returns the worst run and, if it is small enough, the same policy's run with the median of failed requests. */
export function reportPlaybacks(
  runs: readonly Run[],
  { worstRun, policy }: Pick<Summary, "worstRun" | "policy">,
): LabelledPlayback[] {
  const own = runs.filter((run) => run.policy === (worstRun?.policy ?? policy));
  const worst = own.find(({ replication }) => replication === worstRun?.replication);
  if (worst === undefined) return labelled("first", own[0]);
  const median = medianRun(own);
  const bytes = (worst.recording?.length ?? 0) + (median?.recording?.length ?? 0);
  const hasMedian = median !== worst && bytes <= BYTES_MAX;
  return [...labelled("worst", worst), ...(hasMedian ? labelled("median", median) : [])];
}

/** Returns the worst run of each failure, for as many failures as fit. */
export function worstPlaybacks(
  failures: readonly (Pick<Summary, "worstRun"> & { readonly runs: readonly Run[] })[],
): LabelledPlayback[] {
  let bytes = 0;
  return failures.flatMap(({ runs, worstRun }, index) => {
    const worst = runs.find(({ replication }) => replication === worstRun?.replication);
    const run = worst ?? runs[0];
    bytes += run?.recording?.length ?? 0;
    return index > 0 && bytes > BYTES_MAX ? [] : labelled(worst ? "worst" : "first", run);
  });
}

/** Returns the runs that have a recording, as far as those fit. The first always does. */
export function furtherPlaybacks<Further extends RecordedRun>(
  runs: readonly Further[],
): { readonly run: Further; readonly playback: Playback }[] {
  let bytes = 0;
  return runs.flatMap((run, index) => {
    bytes += run.recording?.length ?? 0;
    const playback = index > 0 && bytes > BYTES_MAX ? undefined : playbackOf(run);
    return playback ? { run, playback } : [];
  });
}

function labelled(label: LabelledPlayback["label"], run: Run | undefined): LabelledPlayback[] {
  const playback = run && playbackOf(run);
  return playback === undefined ? [] : [{ label, playback }];
}

/** Returns undefined if no request failed in any run, because the runs then have no order. */
function medianRun(runs: readonly Run[]): Run | undefined {
  const failedIn = ({ requests }: Run): number => requests.reduce((sum, { failed }) => sum + failed, 0);
  if (runs.every((run) => failedIn(run) === 0)) return undefined;
  const sorted = [...runs].sort((a, b) => failedIn(a) - failedIn(b) || a.replication - b.replication);
  return sorted[(sorted.length - 1) >> 1];
}

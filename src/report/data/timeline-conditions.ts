/** The lanes of the timeline besides the recovery stages: why requests failed, and what rollouts and drains did. */

import type { CauseRow } from "../../base/metrics/causes.ts";
import { type ConditionName, type ConditionRow, conditionCauseText } from "../../base/metrics/conditions.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { capitalised, countText, nameText } from "../../base/words.ts";
import { causeText } from "../phrases/roots.ts";
import type { Lane, Segment } from "./timeline-types.ts";

/** A period is left out if it explains less than this fraction of a Service's failed requests. */
const CAUSE_FRACTION_MIN = 0.005;

/** Returns a lane for each Service with failed requests. Where causes overlap, it shows the one that failed more. */
export function causeLanes(causes: readonly CauseRow[]): Lane[] {
  return [...Map.groupBy(causes, ({ of }) => of)].flatMap(([service, rows]) => {
    const total = rows.reduce((sum, { failedRequests }) => sum + failedRequests, 0);
    if (total < 1) return [];
    const segments = withoutOverlaps(
      rows
        .filter(({ failedRequests }) => failedRequests >= CAUSE_FRACTION_MIN * total)
        .sort((a, b) => b.failedRequests - a.failedRequests)
        .map(causeSegment),
    );
    return segments.length === 0 ? [] : { label: "Why requests failed", services: [service], segments };
  });
}

function causeSegment(row: CauseRow): Segment {
  const { fromUs, untilUs } = row;
  const clause = causeText(row);
  return { from: fromUs / SECOND, to: untilUs / SECOND, text: capitalised(clause), health: "down" };
}

const WAITS: Readonly<Partial<Record<ConditionName, string>>> = {
  address: "for an IP address",
  image: "for an image",
  volume: "for a volume",
};
const OPERATIONS: Readonly<Partial<Record<ConditionName, string>>> = {
  rollOut: "Rollout",
  drain: "Drain",
  upgrade: "Upgrade",
};

/** Returns one lane for all rollouts, drains and upgrades, and one for the pods that could not start. */
export function conditionLanes(conditions: readonly ConditionRow[], endSeconds: number): Lane[] {
  const laneOf = (label: string, describe: (row: ConditionRow) => Description | undefined): Lane[] => {
    const segments = conditions.flatMap((row): Segment[] => {
      const description = describe(row);
      if (description === undefined) return [];
      const to = row.untilUs === null ? endSeconds : row.untilUs / SECOND;
      const text = row.cluster === undefined ? description.text : `${row.cluster}: ${description.text}`;
      return [
        {
          from: row.fromUs / SECOND,
          to,
          ...description,
          text,
          ...(row.cause && { detail: conditionCauseText(row.cause, row.of) }),
        },
      ];
    });
    const longestFirst = segments.sort((a, b) => b.to - b.from - (a.to - a.from)).slice(0, SEGMENTS_MAX);
    return segments.length === 0 ? [] : [{ label, segments: withoutOverlaps(longestFirst) }];
  };
  return [...laneOf("Operations", operation), ...laneOf("ContainerCreating", wait)];
}

/** More segments than this could not be told apart. */
const SEGMENTS_MAX = 200;

type Description = Pick<Segment, "text" | "health">;

function operation({ condition, of, fromUs, untilUs }: ConditionRow): Description | undefined {
  const name = OPERATIONS[condition];
  if (name === undefined) return undefined;
  const title = `${name} of ${nameText(of)}`;
  return untilUs === null
    ? { text: `${title}: not finished`, health: "degraded" }
    : { text: `${title}: ${durationText(untilUs - fromUs)}`, health: "unknown" };
}

function wait({ condition, of, amount }: ConditionRow): Description | undefined {
  const what = WAITS[condition];
  return what === undefined
    ? undefined
    : { text: `${countText(amount, "pod")} of ${nameText(of)} waited ${what}`, health: "degraded" };
}

/** Earlier segments of the list take precedence. Returns the segments in order of time. */
function withoutOverlaps(segments: readonly Segment[]): Segment[] {
  const kept: Segment[] = [];
  for (const segment of segments) {
    let pieces = [segment];
    for (const { from, to } of kept) {
      pieces = pieces
        .flatMap((piece) => [
          { ...piece, to: Math.min(piece.to, from) },
          { ...piece, from: Math.max(piece.from, to) },
        ])
        .filter((piece) => piece.from < piece.to);
    }
    kept.push(...pieces);
  }
  return joinedNeighbours(kept.sort((a, b) => a.from - b.from));
}

function joinedNeighbours(segments: readonly Segment[]): Segment[] {
  const joined: Segment[] = [];
  for (const segment of segments) {
    const last = joined.at(-1);
    if (last?.to === segment.from && last.text === segment.text)
      joined[joined.length - 1] = { ...last, to: segment.to };
    else joined.push(segment);
  }
  return joined;
}

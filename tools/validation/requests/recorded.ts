/** Sums up what an incident did to the requests on new connections to one Service. */
import type { Recording, RequestRow } from "./recording.ts";

/** Failures this close to each other are one episode in truth.json. */
const EPISODE_GAP_SECONDS = 5;

/** What the requests to a Service suffered. For drains, it is the longest episode. */
export interface Harm {
  readonly downSeconds: number;
  readonly degradedSeconds: number;
  /** The fraction of the requests that failed while the Service was degraded. */
  readonly failedFraction: number;
}

export interface RecordedHarm extends Harm {
  readonly failedRequests: number;
  readonly longestEpisodeSeconds: number;
  readonly requestsPerSecond: number;
  /** True if the recording ends before the incident has run its course, so that the times are lower bounds. */
  readonly isCutShort: boolean;
}

type Episode = readonly [from: number, until: number];

export function recordedHarm(recording: Recording, service: string): RecordedHarm {
  const { incident, truth } = recording;
  const {
    episodes: all = [],
    downSeconds = 0,
    failedShare = 0,
    failed = 0,
    sent = 0,
  } = truth.services[service]?.new ?? {};
  const isFailure = "target" in incident;
  const rows = rowsOf(recording, [service]);
  const longest = all.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, 1);
  const episodes = isFailure
    ? withoutStaleFlows(recording, service, all)
    : incident.kind === "drain"
      ? longest
      : all;
  const inside = rows.filter(({ second }) =>
    episodes.some(([from, until]) => from <= second && second + 1 <= until),
  );
  const endsFailing = episodes.some(([, until]) => until > truth.seconds - EPISODE_GAP_SECONDS);
  const isOneOfSeveral = incident.kind === "drain" && all.length > 1;
  return {
    downSeconds: isOneOfSeveral
      ? Math.min(downSeconds, Math.max(...all.map((one) => secondsDown(rows, one))))
      : downSeconds,
    degradedSeconds: episodes.reduce((sum, one) => sum + lengthOf(one), 0),
    failedFraction: inside.length === 0 ? failedShare : total(inside, "failed") / total(inside, "sent"),
    failedRequests: failed,
    longestEpisodeSeconds: Math.max(0, ...episodes.map(lengthOf)),
    requestsPerSecond: sent / truth.seconds,
    isCutShort:
      endsFailing ||
      (isFailure && withCallees(recording, service).some((one) => lacksEndpoints(recording, one))),
  };
}

/** Returns the Service, followed by those that it calls, directly or through others. */
export function withCallees({ standIns }: Recording, service: string): string[] {
  const reached = new Set([service]);
  for (const caller of reached)
    for (const callee of standIns.workloads[caller]?.calls ?? []) reached.add(callee);
  return [...reached];
}

/**
 * For about two minutes after a lost pod has left the endpoints, stale connection tracking entries make a few new
 * connections time out. The README excepts these. A later episode has another cause if a connection was rejected in it.
 */
function withoutStaleFlows(recording: Recording, service: string, episodes: readonly Episode[]): Episode[] {
  const rejections = rowsOf(recording, withCallees(recording, service)).filter(
    ({ rejected }) => rejected > 0,
  );
  return episodes.filter(
    ([from, until], index) =>
      index === 0 || rejections.some(({ second }) => from < second + 1 && second <= until),
  );
}

/** The clients in a failed zone do not count. */
function rowsOf({ requests, incident }: Recording, services: readonly string[]): RequestRow[] {
  const lost = "target" in incident ? incident.target : undefined;
  return requests.filter(
    ({ service, connection, clientZone }) =>
      connection === "new" && services.includes(service) && clientZone !== lost,
  );
}

/** The whole seconds of an episode in which every request failed, plus one for the partial seconds at both ends. */
function secondsDown(rows: readonly RequestRow[], [from, until]: Episode): number {
  const inside = rows.filter(({ second }) => from < second + 1 && second <= until);
  const answered = new Set(inside.filter(({ sent, failed }) => failed < sent).map(({ second }) => second));
  return new Set(inside.map(({ second }) => second)).size - answered.size + 1;
}

function lacksEndpoints({ events, truth }: Recording, service: string): boolean {
  const [, , , nodes] =
    events.findLast(([at, kind, name]) => kind === "endpoints" && name === service && at <= truth.seconds) ??
    [];
  return Array.isArray(nodes) && nodes.length < (truth.readyBefore[service]?.length ?? 0);
}

function lengthOf([from, until]: Episode): number {
  return until - from;
}

function total(rows: readonly RequestRow[], count: "sent" | "failed"): number {
  return rows.reduce((sum, row) => sum + row[count], 0);
}

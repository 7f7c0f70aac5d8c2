/** The timeline of one run of an etcd study: its faults, each member's role and term, and the clients' outages. */
import { durationText } from "../../base/units/duration-text.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import type { EtcdVariant } from "../../etcd/standalone/model.ts";
import type {
  ElectionRow,
  EtcdHistory,
  EtcdReplication,
  MemberState,
  OccurrenceRow,
  OutagePeriods,
} from "../../etcd/standalone/results.ts";
import type { Health } from "./report.ts";
import type { Lane, Mark, Segment, TimelineData, TimeRange } from "./timeline-types.ts";

const STATES: Readonly<Record<MemberState, readonly [text: string, health: Health]>> = {
  down: ["down", "down"],
  starting: ["starting", "unknown"],
  learner: ["learner", "ok"],
  follower: ["follower", "ok"],
  followerWithoutLeader: ["follower without a leader", "degraded"],
  "pre-candidate": ["pre-candidate", "degraded"],
  candidate: ["candidate", "degraded"],
  leader: ["leader", "ok"],
  leaderWithoutQuorum: ["leader without a quorum", "degraded"],
};

/** The actions that last until they are undone. The others are steps of an operator. */
const FAULTS: Readonly<Partial<Record<OccurrenceRow["kind"], string>>> = {
  crash: "crash",
  power: "power loss",
  isolate: "isolation",
  linkDown: "partition",
  slowLink: "slow link",
  slowDisk: "slow disk",
};

const ELECTION_CAUSES: Readonly<Record<ElectionRow["cause"], string>> = {
  first: "first election",
  needed: "the leader was lost",
  unnecessary: "unnecessary: the leader was healthy",
  transfer: "leadership transfer",
};

/** With more clients than this, only the writes of all clients together get a lane. */
const CLIENT_LANES_MAX = 4;
/** With more occurrences than this, an event gets small marks without a label. */
const LABELLED_MAX = 5;

export function etcdTimelineOf(
  name: string,
  variant: EtcdVariant,
  run: EtcdReplication,
  history: EtcdHistory,
): TimelineData {
  const { warmUpUs, horizonUs } = variant;
  const { untilUs, outages } = history;
  const faults = run.occurrences.filter(({ kind }) => kind in FAULTS);
  const isOnlyWriter = variant.clients.length === 1 && variant.clients[0]?.op === "put";
  const showsClients = !isOnlyWriter && variant.clients.length <= CLIENT_LANES_MAX;
  const lanes = [
    ...(faults.length === 0 ? [] : [faultLane(faults, untilUs)]),
    ...memberLanes(variant, history),
    ...outages
      .filter(({ of }) => of === "clients" || showsClients)
      .map((one) => outageLane(one, warmUpUs, untilUs)),
  ];
  const unrecorded: Segment[] =
    untilUs < horizonUs
      ? [{ ...rangeOf(untilUs, horizonUs), text: "too many changes to keep", health: "unknown" }]
      : [];
  return {
    name,
    extent: rangeOf(0, horizonUs),
    warmUpSeconds: warmUpUs / SECOND,
    series: [],
    focus: focusOf(variant, run, history),
    lanes: lanes.map(({ label, segments }) => ({ label, segments: [...segments, ...unrecorded] })),
    marks: marksOf(run).filter(({ at }) => at * SECOND <= untilUs),
  };
}

function rangeOf(fromUs: Micros, toUs: Micros): TimeRange {
  return { from: fromUs / SECOND, to: toUs / SECOND };
}

function memberLanes({ etcd }: EtcdVariant, { changes, untilUs }: EtcdHistory): Lane[] {
  const byMember = Map.groupBy(changes, ({ member }) => member);
  return etcd.members.map(({ name }, member) => {
    const own = byMember.get(member) ?? [];
    const segments: Segment[] = [];
    for (const [index, { atUs, state, term }] of own.entries()) {
      const toUs = Math.min(own[index + 1]?.atUs ?? untilUs, untilUs);
      if (toUs <= atUs) continue;
      const [role, health] = STATES[state];
      const text = state === "down" || state === "starting" ? role : `${role}, term ${term}`;
      const from = segments.at(-1)?.text === text ? (segments.pop()?.from ?? 0) : atUs / SECOND;
      segments.push({ from, to: toUs / SECOND, text, health, ...(state === "leader" && { isSolid: true }) });
    }
    return { label: name, segments };
  });
}

/** A segment names all the faults that are in effect. */
function faultLane(faults: readonly OccurrenceRow[], untilUs: Micros): Lane {
  const starting = Map.groupBy(faults, ({ atUs }) => atUs);
  const timesUs = [...new Set(faults.flatMap(({ atUs, endedUs }) => [atUs, endedUs ?? untilUs]))]
    .filter((atUs) => atUs < untilUs)
    .sort((a, b) => a - b);
  let active: OccurrenceRow[] = [];
  const segments = timesUs.flatMap((atUs, index): Segment[] => {
    active = [...active, ...(starting.get(atUs) ?? [])].filter(({ endedUs }) => (endedUs ?? untilUs) > atUs);
    if (active.length === 0) return [];
    const text = listText([...new Set(active.map(({ kind, target }) => `${FAULTS[kind]} of ${target}`))]);
    const detail = listText([...new Set(active.map(({ event }) => event))]);
    return [{ ...rangeOf(atUs, timesUs[index + 1] ?? untilUs), text, detail, health: "down" }];
  });
  return { label: "Faults", segments };
}

function outageLane({ of, periods }: OutagePeriods, warmUpUs: Micros, untilUs: Micros): Lane {
  const segments: Segment[] = [];
  let lastUs = warmUpUs;
  const add = (toUs: Micros, text: string, health: Health): void => {
    const endUs = Math.min(toUs, untilUs);
    if (endUs > lastUs) segments.push({ ...rangeOf(lastUs, endUs), text, health });
    lastUs = Math.max(lastUs, endUs);
  };
  for (const [fromUs, toUs] of periods) {
    add(fromUs, "available", "ok");
    add(toUs, `${durationText(toUs - fromUs)} outage`, "down");
  }
  add(untilUs, "available", "ok");
  return { label: of === "clients" ? "Writes by any client" : `Client ${nameText(of)}`, segments };
}

function marksOf({ elections, occurrences }: EtcdReplication): Mark[] {
  const byEvent = Map.groupBy(occurrences, ({ event }) => event);
  const events = occurrences.map(({ event, kind, target, atUs, refusal }): Mark => {
    const isLabelled = kind !== "backup" && (byEvent.get(event)?.length ?? 0) <= LABELLED_MAX;
    const what = kind in FAULTS ? `${FAULTS[kind]} of ${target}` : `${kind} ${target} (${event})`;
    return {
      at: atUs / SECOND,
      kind: !isLabelled ? "event" : kind in FAULTS ? "failure" : "repair",
      text: `${what}${refusal === "" ? "" : `, refused: ${refusal}`}`,
    };
  });
  const elected = elections.map(
    ({ atUs, leader, term, cause }): Mark => ({
      at: atUs / SECOND,
      kind: "event",
      text: `${leader} elected in term ${term} (${ELECTION_CAUSES[cause]})`,
    }),
  );
  return [...events, ...elected].sort((a, b) => a.at - b.at);
}

/** The period from the first to the last fault, election or outage after the warm-up. */
function focusOf(
  { warmUpUs }: EtcdVariant,
  { elections, occurrences }: EtcdReplication,
  { outages, untilUs }: EtcdHistory,
): TimeRange {
  const timesUs = [
    ...elections.map(({ atUs }) => atUs),
    ...occurrences.flatMap(({ kind, atUs, endedUs }) => (kind in FAULTS ? [atUs, endedUs ?? atUs] : [])),
    ...outages.flatMap(({ periods }) => periods.flat()),
  ]
    .filter((atUs) => atUs >= warmUpUs && atUs <= untilUs)
    .sort((a, b) => a - b);
  const [firstUs = Math.min(warmUpUs, untilUs), lastUs = untilUs] = [timesUs[0], timesUs.at(-1)];
  const marginUs = Math.max(SECOND, Math.round((lastUs - firstUs) / 12));
  const startUs = untilUs > warmUpUs ? warmUpUs : 0;
  return rangeOf(Math.max(startUs, firstUs - marginUs), Math.min(untilUs, lastUs + marginUs));
}

/**
 * Decides what becomes of Kafka's writes with acks=all. A partition's leader refuses a write if it has fewer in-sync
 * replicas (ISR) than min.insync.replicas, and otherwise waits for all of them (Partition.scala).
 */
import { greatest, range, sum } from "d3-array";
import { present } from "../../../base/assert.ts";
import type { PartitionFacts } from "../../../base/metrics/cause-facts.ts";
import { REPLICATION_FACTOR_MAX, type TopicModel } from "./model.ts";
import { replicaSets } from "./replica-sets.ts";
import { allOf, type Wait, type WritePart, type WritePlan } from "./write-plan.ts";

export interface Broker {
  /** Its rack and its centre when the partitions were assigned. */
  readonly rack: string;
  readonly home: number;
  /** Where it serves, or -1. */
  readonly centre: number;
  /** A `silent` broker is lost but not yet fenced. A `stale` one is back, but lacks writes that a lost one has. */
  readonly state: "inSync" | "stale" | "silent" | "lost";
}

interface PartitionState {
  readonly brokers: readonly Broker[];
  /** The workload to blame for the partitions that fail. */
  readonly of: string;
  /** The centres with brokers that serve, each with what else its writes wait for. */
  readonly origins: readonly { readonly centre: number; readonly waits: readonly Wait[] }[];
  /** The followers that serve but do not reach their leaders, by `LEADER/FOLLOWER` centres: whether they are in the ISR. */
  readonly cuts: Readonly<Record<string, boolean>>;
}

type TopicState = PartitionState & TopicModel;

interface ReplicaAssignment {
  readonly replicas: readonly Broker[];
  readonly fraction: number;
}

/** A smaller difference between two fractions is a rounding error. */
const FRACTION_MIN = 1e-9;

/** Returns the plan for each origin. Nothing says which topics the requests use, so they use the one that fares worst. */
export function planPartitions(state: PartitionState, topics: readonly TopicModel[]): Map<number, WritePlan> {
  // Of topics that fail alike, the one with the most replicas has the slowest writes.
  const plans = topics.toSorted((a, b) => b.factor - a.factor).map((one) => planTopic({ ...state, ...one }));
  return new Map(
    state.origins.map(({ centre }) => [
      centre,
      worstOf(plans.map((one) => present(one.get(centre), "each origin has a plan"))),
    ]),
  );
}

/** Reads fail only on partitions that are offline, so their worst topic can be another one than that of the writes. */
function worstOf(plans: readonly WritePlan[]): WritePlan {
  const stops = (part: WritePart): boolean => part.kind !== "confirmed";
  const stopsReads = (part: WritePart): boolean =>
    part.kind === "refused" && part.cause === "partitionOffline";
  const total = (parts: readonly WritePart[]): number => sum(parts, ({ fraction }) => fraction);
  const worstBy = (fails: typeof stops, all: readonly WritePlan[]): WritePlan =>
    present(
      greatest(all, (plan) => Math.round(total(plan.filter(fails)) / FRACTION_MIN)),
      "there is a topic",
    );
  const forWrites = worstBy(stops, plans);
  const forReads = worstBy(stopsReads, [forWrites, ...plans]);
  if (forReads === forWrites) return forWrites;
  const offline = forReads.filter(stopsReads);
  const rest = total(forWrites.filter(stops)) - total(offline);
  const readable = forWrites.filter((part) => rest > FRACTION_MIN && stops(part) && !stopsReads(part));
  return [...offline, ...scaledTo(rest, readable), ...forWrites.filter((part) => !stops(part))];
}

function factsOf({ of, topic, factor, minInSync, isAutoCreated }: TopicState): PartitionFacts {
  return {
    of,
    ...(topic !== undefined && { topic }),
    factor,
    minInSync,
    ...(isAutoCreated && { isAutoCreated }),
  };
}

/** Requests are spread evenly over the brokers, and so are the partitions that fail. */
function planTopic(state: TopicState): Map<number, WritePlan> {
  const { brokers, factor, minInSync } = state;
  const partitions = { ...factsOf(state), ...remedyFor(state) };
  const failing: WritePart[] = [];
  const working: ReplicaAssignment[] = [];
  for (const { replicas, fraction: all } of placements(brokers, factor)) {
    const isr = replicas.filter((one) => one.state !== "lost");
    const answering = isr.filter(({ centre }) => centre >= 0);
    // The requests to a silent leader fail before they get to a plan.
    const fraction = isr.length === 0 ? all : (all * answering.length) / isr.length;
    if (isOffline(replicas))
      failing.push({ kind: "refused", cause: "partitionOffline", partitions, fraction });
    else if (isr.length < minInSync)
      failing.push({ kind: "refused", cause: "belowMinInSync", partitions, fraction });
    else if (answering.length < isr.length)
      failing.push({ kind: "stalled", cause: "silentFollower", partitions, fraction });
    else working.push({ replicas: isr, fraction });
  }
  const workingFraction = sum(working, ({ fraction }) => fraction);
  const byLeader = Map.groupBy(
    working.flatMap(({ replicas, fraction }) =>
      replicas.map(({ centre }, index) => {
        const followers = replicas.flatMap((one, other) => (other === index ? [] : one.centre));
        return { centre, part: partLedFrom(centre, followers, fraction / replicas.length, state) };
      }),
    ),
    ({ centre }) => centre,
  );
  return new Map(
    state.origins.map(({ centre }) => {
      const led = (byLeader.get(centre) ?? [...byLeader.values()].flat()).map(({ part }) => part);
      const plan = scaledTo(1, [...failing, ...scaledTo(workingFraction, led)]);
      return [
        centre,
        plan.length > 0 ? plan : [{ kind: "stalled", cause: "silentFollower", partitions, fraction: 1 }],
      ];
    }),
  );
}

export function hasOfflinePartitions(brokers: readonly Broker[], factor: number): boolean {
  return placements(brokers, factor).some(({ replicas }) => isOffline(replicas));
}

/** Without unclean.leader.election.enable, a replica that has left the ISR cannot become the leader. */
function isOffline(replicas: readonly Broker[]): boolean {
  const states = replicas.map(({ state }) => state);
  return states.includes("lost") && !states.includes("inSync") && !states.includes("silent");
}

function placements(brokers: readonly Broker[], factor: number): ReplicaAssignment[] {
  const kindOf = ({ centre, state }: Broker): number =>
    brokers.findIndex((one) => one.centre === centre && one.state === state);
  const racks = Array.from(Map.groupBy(brokers, ({ rack }) => rack).values(), (rack) => rack.map(kindOf));
  return replicaSets(racks, factor).map(({ kinds, fraction }) => ({
    replicas: kinds.map((kind) => present(brokers[kind], "a kind is the index of a broker")),
    fraction,
  }));
}

function partLedFrom(
  centre: number,
  followers: readonly number[],
  fraction: number,
  state: TopicState,
): WritePart {
  const { minInSync, cuts, origins } = state;
  const partitions = factsOf(state);
  const isr = followers.filter((to) => cuts[`${centre}/${to}`] !== false).sort((a, b) => a - b);
  if (1 + isr.length < minInSync) return { kind: "refused", cause: "membersCutOff", partitions, fraction };
  if (isr.some((to) => cuts[`${centre}/${to}`]))
    return { kind: "stalled", cause: "silentFollower", partitions, fraction };
  const others = origins.find((one) => one.centre === centre)?.waits ?? [];
  const waits = [allOf(centre, isr), ...others].filter(({ count }) => count > 0);
  return { kind: "confirmed", stages: waits.length === 0 ? [] : [waits], fraction };
}

/** Also merges equal parts. */
function scaledTo(total: number, all: readonly WritePart[]): WritePart[] {
  const parts = all.filter(({ fraction }) => fraction > 0);
  const before = sum(parts, ({ fraction }) => fraction);
  const groups = Map.groupBy(parts, (part) => JSON.stringify({ ...part, fraction: 0 }));
  return Array.from(groups.values(), (equal) => ({
    ...present(equal[0], "a group is not empty"),
    fraction: (total * sum(equal, ({ fraction }) => fraction)) / before,
  }));
}

/** Finds the smallest change with which no partition refuses writes. A lower min.insync.replicas is the last resort. */
function remedyFor({
  brokers,
  factor,
  minInSync,
  statedMinInSync = minInSync,
}: TopicState): Pick<PartitionFacts, "remedy"> {
  const fewestLeft = (count: number, byZone: boolean): number => {
    const racks = Map.groupBy(brokers, ({ rack, home }) => (byZone ? String(home) : rack));
    const serving = Array.from(racks.values(), (rack) => rack.map(({ centre }) => (centre < 0 ? 0 : 1)));
    return Math.min(...replicaSets(serving, count).map(({ kinds }) => sum(kinds)));
  };
  const left = fewestLeft(factor, false);
  if (left >= minInSync) return {};
  for (const count of range(factor, Math.min(brokers.length, REPLICATION_FACTOR_MAX) + 1)) {
    const needed = Math.min(statedMinInSync, count);
    for (const byZone of [false, true])
      if (fewestLeft(count, byZone) >= needed)
        return { remedy: { factor: count, minInSync: needed, byZone } };
  }
  return left > 0 ? { remedy: { factor, minInSync: left, byZone: false } } : {};
}

/** Records the abnormal conditions of one run of an etcd study, with their causes. */
import type { CauseName, ConditionRow } from "../../base/metrics/conditions.ts";
import { listText } from "../../base/words.ts";
import { majority } from "../../raft/quorum.ts";
import { type EtcdCondition, serversByProgress } from "../database/host.ts";
import { LEADERLESS_MIN_US, leaderlessReason } from "../leaderless.ts";
import { type MemberNumber, raftId } from "../model.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { Leadership } from "./leadership.ts";
import type { EtcdVariant, EventPlan, StudyAction } from "./model.ts";
import type { OccurrenceRow } from "./results.ts";

const STOPPING_FAULTS: readonly StudyAction["kind"][] = ["crash", "power"];
const FAULTS: readonly StudyAction["kind"][] = [
  ...STOPPING_FAULTS,
  "isolate",
  "linkDown",
  "slowLink",
  "slowDisk",
];

/** What the conditions need to know about the study's events. */
export interface EventState {
  occurrences(): readonly OccurrenceRow[];
  slowMembers(): readonly MemberNumber[];
}

export class StudyConditions {
  readonly #variant: EtcdVariant;
  readonly #world: EtcdSimulation;
  readonly #leadership: Leadership;
  readonly #events: EventState;
  readonly #ended: ConditionRow[] = [];
  readonly #open = new Map<string, ConditionRow>();
  readonly #failedRequests = new Map<OccurrenceRow, EtcdCondition>();
  /** The members that an event adds or promotes and that have not joined yet, with the name of that event. */
  readonly #joining = new Map<MemberNumber, string>();
  /** The occurrences of faults that had not ended when they were last looked at. */
  #faults: OccurrenceRow[] = [];
  /** The Raft ids of the voters, as far as they were last known to a running member. */
  #voters: readonly number[];

  constructor(variant: EtcdVariant, world: EtcdSimulation, leadership: Leadership, events: EventState) {
    this.#variant = variant;
    this.#world = world;
    this.#leadership = leadership;
    this.#events = events;
    this.#voters = variant.etcd.members.flatMap(({ isLearner, joinsLater }, member) =>
      isLearner || joinsLater ? [] : raftId(member),
    );
  }

  /** Records a condition, or its end if `fact` is undefined. */
  report(key: string, fact: EtcdCondition | undefined): void {
    const { now } = this.#world;
    const before = this.#open.get(key);
    if (fact !== undefined) this.#open.set(key, { ...fact, fromUs: before?.fromUs ?? now, untilUs: null });
    else if (before !== undefined) {
      this.#open.delete(key);
      if (this.#isWorthReporting(before)) this.#ended.push({ ...before, untilUs: now });
    }
  }

  /** Call this after each update of the leadership. */
  observeLeader(): void {
    const hasLeader = this.#leadership.leader !== undefined;
    // The members start one after another at time 0, and those that come later are not down.
    if (hasLeader === this.#open.has("noLeader") || this.#world.now === 0)
      this.report("noLeader", hasLeader ? undefined : this.#noLeader());
  }

  /** Call this after the event's occurrence is recorded. A fault can turn an election into a loss of quorum. */
  eventBegan({ action }: EventPlan): void {
    if (!FAULTS.includes(action.kind)) return;
    this.#faults = [...this.#faults.filter(isActive), ...this.#events.occurrences().slice(-1)];
    if (this.#open.has("noLeader")) this.report("noLeader", this.#noLeader());
  }

  adding(member: MemberNumber, event: string): void {
    // A learner that is running has joined already, unless it is cut off.
    if (this.#world.group.member(member).leader === undefined) this.#joining.set(member, event);
  }

  ready(member: MemberNumber): void {
    this.#joining.delete(member);
  }

  requestFailed(occurrence: OccurrenceRow, cause: CauseName | null): void {
    this.#failedRequests.set(occurrence, {
      of: `event/${occurrence.event}`,
      condition: "requestFailed",
      cause,
      amount: (this.#failedRequests.get(occurrence)?.amount ?? 0) + 1,
      unit: "requests",
      detail: occurrence.refusal,
      facts: { failures: this.#faultsInEffect() },
    });
  }

  /** Returns the rows at the end of the run. */
  rows(): ConditionRow[] {
    const requests = [...this.#failedRequests].flatMap(([{ atUs, doneUs }, fact]): ConditionRow[] =>
      // A few retries are normal, for example while a learner catches up.
      doneUs !== null && doneUs < LEADERLESS_MIN_US
        ? []
        : [{ ...fact, fromUs: atUs, untilUs: doneUs === null ? null : atUs + doneUs }],
    );
    const open = [...this.#open.values()].filter((row) => this.#isWorthReporting(row));
    return [...this.#ended, ...open, ...requests].sort((a, b) => a.fromUs - b.fromUs);
  }

  #isWorthReporting({ condition, fromUs }: ConditionRow): boolean {
    return condition !== "noLeader" || this.#world.now - fromUs >= LEADERLESS_MIN_US;
  }

  #noLeader(): EtcdCondition {
    const { group } = this.#world;
    this.#voters = serversByProgress(group)[0]?.configuration.voters ?? this.#voters;
    const voters = this.#voters;
    const failures = this.#faultsInEffect();
    const row = {
      of: "etcd",
      condition: "noLeader",
      amount: 1,
      unit: "members",
      facts: { failures },
    } as const;
    const hasQuorum = this.#leadership.hasConnectedMajority(voters);
    for (const [member, addedBy] of hasQuorum ? [] : this.#joining) {
      if (!this.#leadership.hasConnectedMajority(voters.filter((id) => id !== raftId(member)))) continue;
      const detail = `${group.member(member).name} raised the quorum to ${majority(voters.length)} of ${voters.length} members`;
      return { ...row, cause: "quorumRaised", detail, facts: { failures, addedBy } };
    }
    const downIn = voters
      .filter((id) => !group.member(id - 1).isUp)
      .map((id) => this.#variant.etcd.hosts[group.hostOf(id - 1)]?.centre ?? "");
    const slow = this.#events.slowMembers().map((member) => group.member(member).name);
    const reason = leaderlessReason(voters.length, downIn, slow.length === 0 ? "" : listText(slow));
    // A quorum is connected, so the election itself is slow, as with long timers or lossy links.
    const isElecting = reason.cause === "cutOff" && (hasQuorum || failures.length === 0);
    return isElecting ? { ...row, cause: null, detail: "" } : { ...row, ...reason };
  }

  /** A crash without `for` never ends, but has no effect once another event has started the member again. */
  #faultsInEffect(): string[] {
    const isAnyDown = this.#world.group.members.some(({ isUp, incarnation }) => !isUp && incarnation > 0);
    const active = new Set(this.#faults.filter(isActive).map(({ event }) => event));
    return this.#variant.events
      .filter(({ name, action }) => active.has(name) && (isAnyDown || !STOPPING_FAULTS.includes(action.kind)))
      .map(({ name }) => name);
  }
}

function isActive({ endedUs }: OccurrenceRow): boolean {
  return endedUs === null;
}

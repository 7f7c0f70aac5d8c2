/** Records the role and term of every member over a run, for the timeline of the report. */
import type { Micros } from "../../base/units/time.ts";
import type { Member } from "../member/member.ts";
import { type MemberNumber, raftId } from "../model.ts";
import type { MemberChange, MemberState } from "./results.ts";

/** The most changes, and the most outages of one client, that a run keeps. This bounds the memory of long runs. */
export const HISTORY_LENGTH_MAX = 4000;

export class MemberHistory {
  readonly changes: MemberChange[] = [];
  /** The time of the first change that was not recorded. */
  truncatedUs: Micros | undefined;
  readonly #last: (MemberChange | undefined)[] = [];

  /** `leader` is the member that leads a quorum, if any. */
  observe(atUs: Micros, member: Member, leader: MemberNumber | undefined): void {
    const { number, term } = member;
    const state = stateOf(member, leader);
    const last = this.#last[number];
    if (last === undefined ? state === "down" : last.state === state && last.term === term) return;
    const change = { atUs, member: number, state, term };
    this.#last[number] = change;
    if (this.changes.length < HISTORY_LENGTH_MAX) this.changes.push(change);
    else this.truncatedUs ??= atUs;
  }
}

function stateOf(member: Member, leader: MemberNumber | undefined): MemberState {
  const { role, number, server } = member;
  if (role === undefined) return member.isUp ? "starting" : "down";
  if (role === "leader") return number === leader ? "leader" : "leaderWithoutQuorum";
  if (role !== "follower") return role;
  if (server?.configuration.learners.includes(raftId(number))) return "learner";
  return member.leader === undefined ? "followerWithoutLeader" : "follower";
}

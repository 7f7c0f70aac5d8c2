/**
 * What the members do that a forced step has gone on without. They learn of the step only when they reach the members
 * that it kept, so until then they can have a primary of their own (rivals.ts).
 */
import type { Member, Members } from "./members.ts";
import type { Procedure } from "./rules/procedures.ts";
import { NO_DATA } from "./write-log.ts";

interface State {
  readonly rule: Procedure["leftOut"];
  /** Whether it takes no part in a second quorum. */
  isIdle: boolean;
  /** Whether it follows the others as soon as it reaches them. */
  rejoins: boolean;
}

export class LeftOut {
  readonly #members: Members;
  readonly #states = new Map<Member, State>();

  constructor(members: Members) {
    this.#members = members;
  }

  /**
   * Galera restores a primary component only from all of its last members (pc.recovery). A member whose last one
   * included the survivor therefore waits for it. It must be called while the member still has its vote.
   */
  add(member: Member, rule: Procedure["leftOut"], survivor: Member): void {
    const members = this.#members;
    const wentOn = member.syncedUs > survivor.syncedUs || (members.runs(member) && members.hasQuorum(member));
    const isIdle = rule === "rejoinAfterRestart" && !wentOn;
    if (!this.#states.has(member))
      this.#states.set(member, { rule, isIdle, rejoins: isIdle || rule === "rejoin" });
  }

  delete(member: Member): void {
    this.#states.delete(member);
  }

  isIdle(member: Member): boolean {
    return this.#states.get(member)?.isIdle === true;
  }

  /** Whether a member that was the primary takes no notice of its successor. */
  ignoresOthers(member: Member): boolean {
    return this.#states.get(member)?.rejoins === false;
  }

  /** Returns whether a member that has lost its data stays out, because the others no longer list it. */
  emptied(member: Member): boolean {
    const state = this.#states.get(member);
    const staysOut =
      (state?.rule === "stop" || state?.rule === "stopWhileReached") && this.#members.outvoted.has(member);
    if (staysOut) state.isIdle = true;
    else this.#states.delete(member);
    return staysOut;
  }

  update(): void {
    const members = this.#members;
    for (const [member, state] of this.#states) {
      if (member.standing !== "detached") continue;
      const runs = members.started.includes(member);
      const hasContact = runs && members.votersOf(member).running.some((one) => members.reaches(member, one));
      if (hasContact && state.rejoins) members.readmit(member);
      else if (hasContact && state.rule === "stop") state.isIdle = true;
      else if (state.rule === "stopWhileReached") state.isIdle = hasContact || member.positionUs === NO_DATA;
      else if (state.rule === "rejoinAfterRestart") state.rejoins = state.isIdle || !runs;
    }
  }
}

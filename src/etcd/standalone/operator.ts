/**
 * A simulated human operator, who sends membership, leadership and maintenance requests, and retries until they
 * succeed.
 */

import type { CauseName } from "../../base/metrics/conditions.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ClientHost } from "../clients/client.ts";
import { targetOf } from "../clients/client-record.ts";
import type { Database } from "../database/database.ts";
import { NOT_ENOUGH_STARTED, UNHEALTHY } from "../member/api-errors.ts";
import type { MaintenanceCommand } from "../model.ts";
import { type MemberNumber, requestTimeoutUs } from "../model.ts";
import type { Request } from "../requests.ts";
import type { EtcdSimulation } from "../simulation.ts";
import type { StudyConditions } from "./conditions.ts";
import type { Occurrence } from "./event-schedule.ts";
import type { Leadership } from "./leadership.ts";
import type { EtcdVariant, StudyAction } from "./model.ts";

type OperatorAction = Extract<
  StudyAction,
  { readonly kind: "moveLeader" | "addMember" | "promote" | "removeMember" }
>;

/** The delay between a failed attempt and the next. */
const RETRY_US: Micros = SECOND;

export class Operator {
  readonly #variant: EtcdVariant;
  readonly #world: EtcdSimulation;
  readonly #leadership: Leadership;
  readonly #database: Database;
  readonly #conditions: StudyConditions;
  readonly #host: ClientHost;

  constructor(
    variant: EtcdVariant,
    world: EtcdSimulation,
    leadership: Leadership,
    database: Database,
    conditions: StudyConditions,
  ) {
    this.#database = database;
    this.#conditions = conditions;
    this.#variant = variant;
    this.#world = world;
    this.#leadership = leadership;
    this.#host = world.clientHost(variant.operatorHost);
  }

  /** Sends the request until it succeeds and then calls `done`. The outcome is written to `occurrence`. */
  perform(action: OperatorAction, occurrence: Occurrence, done: () => void): void {
    const member = this.#chooseMember();
    if (member === undefined) {
      this.#failed(occurrence, "notAnswered", "no member answers");
      this.#retryLater(() => this.perform(action, occurrence, done));
      return;
    }
    if (action.kind === "moveLeader") this.#leadership.transferTo(action.member);
    if (action.kind === "addMember" || action.kind === "promote")
      this.#conditions.adding(action.member, occurrence.event);
    const { etcd } = this.#variant;
    // Wait slightly longer than the server's own timeout, so that its error message is received.
    const timeoutUs = requestTimeoutUs(etcd) + RETRY_US;
    this.#host.call(targetOf(etcd, member).host, requestOf(action), timeoutUs, (result) => {
      const outcome = result.type === "response" ? result.response.outcome : undefined;
      if (outcome !== undefined && outcome.type !== "error") {
        this.#succeeded(occurrence);
        done();
        return;
      }
      const isUnsafe = outcome === UNHEALTHY || outcome === NOT_ENOUGH_STARTED;
      if (outcome === undefined) this.#failed(occurrence, "notAnswered", "not answered");
      else this.#failed(occurrence, isUnsafe ? "strictReconfigCheck" : null, outcome.message);
      if (action.kind === "moveLeader") this.#leadership.transferTo(undefined);
      this.#retryLater(() => this.perform(action, occurrence, done));
    });
  }

  /** Runs the commands at the same time. The outcome is written to `occurrence`. */
  maintain(commands: readonly MaintenanceCommand[], occurrence: Occurrence): void {
    let remaining = commands.length;
    for (const command of commands) {
      this.#database.run(command, {
        unanswered: () => this.#failed(occurrence, "notAnswered", "not answered"),
        done: () => {
          if (--remaining > 0) return;
          this.#succeeded(occurrence);
          if (command.kind === "defragment") occurrence.endedUs = this.#world.now;
        },
      });
    }
  }

  #succeeded(occurrence: Occurrence): void {
    occurrence.doneUs = this.#world.now - occurrence.atUs;
    occurrence.refusal = "";
  }

  #failed(occurrence: Occurrence, cause: CauseName | null, message: string): void {
    occurrence.refusal = message;
    this.#conditions.requestFailed(occurrence, cause);
  }

  #retryLater(action: () => void): void {
    const timeUs = this.#world.now + RETRY_US;
    if (timeUs < this.#variant.horizonUs) this.#world.at(timeUs, action);
  }

  /** Returns the leader or, if there is none, the first ready member. */
  #chooseMember(): MemberNumber | undefined {
    const { group } = this.#world;
    return group.leader() ?? group.members.find(({ isReady }) => isReady)?.number;
  }
}

function requestOf(action: OperatorAction): Request {
  switch (action.kind) {
    case "moveLeader":
      return { type: "moveLeader", target: action.member };
    case "addMember":
      return { type: "memberAdd", member: action.member, isLearner: action.isLearner };
    case "promote":
      return { type: "memberPromote", member: action.member };
    case "removeMember":
      return { type: "memberRemove", member: action.member };
  }
}

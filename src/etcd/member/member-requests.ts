/** Handles requests to list or change the membership and to move the leadership. */
import { membersOf } from "../../raft/configuration.ts";
import { NONE } from "../../raft/state.ts";
import { ETCD_LIMITS, type MemberNumber, raftId, requestTimeoutUs } from "../model.ts";
import type {
  MemberAddRequest,
  MemberPromoteRequest,
  MemberRemoveRequest,
  MemberView,
  ResponseBody,
} from "../requests.ts";
import * as errors from "./api-errors.ts";
import type { LeaderRequests } from "./leader-requests.ts";
import type { GroupContext } from "./process-types.ts";
import type { Cancel, Respond } from "./proposals.ts";
import {
  isConnectedAfterAdding,
  isConnectedAfterRemoving,
  isConnectedSince,
  isReadyToAddVoter,
  isReadyToPromote,
  isReadyToRemoveVoter,
  type VoterCounts,
} from "./reconfiguration.ts";
import type { Server } from "./server.ts";

export class MemberRequests {
  readonly #group: GroupContext;
  readonly #server: Server;
  readonly #leader: LeaderRequests;

  constructor(group: GroupContext, server: Server, leader: LeaderRequests) {
    this.#group = group;
    this.#server = server;
    this.#leader = leader;
  }

  list(): ResponseBody {
    const { configuration, store } = this.#server;
    const members = membersOf(configuration).map(
      (id): MemberView => ({
        member: id - 1,
        isLearner: !configuration.voters.includes(id) && !configuration.votersOutgoing.includes(id),
        isStarted: store.published.has(id - 1),
      }),
    );
    return { type: "members", members };
  }

  change(
    request: MemberAddRequest | MemberRemoveRequest | MemberPromoteRequest,
    respond: Respond,
  ): Cancel | undefined {
    if (request.type === "memberPromote" && this.#server.loop.node.role !== "leader") {
      // Forward the request, because only the leader knows whether the learner has caught up.
      this.#leader.forward(request, () => this.change(request, respond), respond);
      return undefined;
    }
    const error = this.#checkChange(request);
    if (error !== undefined) {
      respond(error);
      return undefined;
    }
    const member = raftId(request.member);
    const isLearner = request.type === "memberAdd" && request.isLearner;
    const type = request.type === "memberRemove" ? "remove" : isLearner ? "add-learner" : "add-voter";
    return this.#server.handler.proposals.proposeChange(
      { transition: "auto", changes: [{ type, member }] },
      respond,
    );
  }

  /** Starts a leadership transfer, and polls once per tick for its completion. */
  moveLeader(target: MemberNumber, respond: Respond): void {
    const { configuration, loop } = this.#server;
    if (!this.#server.isLeader) {
      respond(errors.NOT_LEADER);
      return;
    }
    if (!configuration.voters.includes(raftId(target))) {
      respond(errors.BAD_TRANSFEREE);
      return;
    }
    const deadlineUs = this.#group.clock.now + requestTimeoutUs(this.#group.model);
    loop.transferLeadership(raftId(target));
    const poll = (): void => {
      if (this.#server.leader === raftId(target)) respond({ type: "moved" });
      else if (this.#group.clock.now >= deadlineUs) respond(errors.TRANSFER_TIMED_OUT);
      else this.#server.after(this.#group.model.heartbeatUs, poll);
    };
    poll();
  }

  #checkChange(
    request: MemberAddRequest | MemberRemoveRequest | MemberPromoteRequest,
  ): ResponseBody | undefined {
    if (request.type === "memberAdd") return this.#checkAdd(request);
    const { configuration } = this.#server;
    const id = raftId(request.member);
    if (!membersOf(configuration).includes(id)) return errors.MEMBER_NOT_FOUND;
    const isLearner = configuration.learners.includes(id);
    return request.type === "memberPromote"
      ? this.#checkPromote(id, isLearner)
      : this.#checkRemove(id, isLearner);
  }

  #checkAdd({ member, isLearner }: MemberAddRequest): ResponseBody | undefined {
    const { configuration } = this.#server;
    const { strictReconfigCheck, maxLearners, addNeedsAllVoters } = this.#group.model;
    if (strictReconfigCheck) {
      if (!isLearner && !isReadyToAddVoter(this.#voterCounts())) return errors.NOT_ENOUGH_STARTED;
      const connected = this.#connectedVoters();
      const voters = configuration.voters.length;
      const isHealthy = addNeedsAllVoters ? connected === voters : isConnectedAfterAdding(connected, voters);
      if (!isHealthy) return errors.UNHEALTHY;
    }
    if (membersOf(configuration).includes(raftId(member))) return errors.MEMBER_EXISTS;
    return isLearner && configuration.learners.length >= maxLearners ? errors.TOO_MANY_LEARNERS : undefined;
  }

  #checkPromote(id: number, isLearner: boolean): ResponseBody | undefined {
    if (!isLearner) return errors.MEMBER_NOT_LEARNER;
    const { node } = this.#server.loop;
    const learnerIndex = node.progress(id)?.matchIndex ?? 0;
    const leaderIndex = node.progress(raftId(this.#server.member))?.matchIndex ?? 0;
    if (learnerIndex < leaderIndex * ETCD_LIMITS.learnerReadyShare) return errors.LEARNER_NOT_READY;
    if (!this.#group.model.strictReconfigCheck) return undefined;
    return isReadyToPromote(this.#voterCounts()) ? undefined : errors.NOT_ENOUGH_STARTED;
  }

  #checkRemove(id: number, isLearner: boolean): ResponseBody | undefined {
    if (!this.#group.model.strictReconfigCheck || isLearner) return undefined;
    if (!isReadyToRemoveVoter(this.#voterCounts(id))) return errors.NOT_ENOUGH_STARTED;
    const { configuration, peers, member } = this.#server;
    // Removing a member that is already disconnected cannot break the working quorum, so it is allowed.
    if (id !== raftId(member) && peers.activeSinceUs(id - 1) === undefined) return undefined;
    return isConnectedAfterRemoving(this.#connectedVoters(), configuration.voters.length)
      ? undefined
      : errors.UNHEALTHY;
  }

  #voterCounts(without: number = NONE): VoterCounts {
    const { configuration, store } = this.#server;
    const voters = configuration.voters.filter((id) => id !== without);
    return { voters: voters.length, started: voters.filter((id) => store.published.has(id - 1)).length };
  }

  /**
   * Counts the voters that have been connected to this member for at least 5 s (etcd's health interval). The
   * count includes this member if it is a voter.
   */
  #connectedVoters(): number {
    const { configuration, peers, member } = this.#server;
    const sinceUs = this.#group.clock.now - ETCD_LIMITS.healthyUs;
    return configuration.voters.filter(
      (id) => id === raftId(member) || isConnectedSince(peers, id - 1, sinceUs),
    ).length;
  }
}

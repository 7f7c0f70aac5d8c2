/**
 * Bugs that can be injected to verify that the fuzzer finds them. They replace methods of each server process
 * when it boots, so the etcd model contains no code for them.
 */
import { unreachable } from "../../src/base/assert.ts";
import type { Member } from "../../src/etcd/member/member.ts";
import type { Server } from "../../src/etcd/member/server.ts";
import type { EtcdSimulation } from "../../src/etcd/simulation.ts";
import type { WatchHistory } from "../../src/etcd/store/watch.ts";
import type { Message } from "../../src/raft/messages.ts";
import { type DurableImage, NONE } from "../../src/raft/state.ts";
import type { BugName } from "./plan.ts";

/** Injects the bug into every etcd server process that starts after this call. */
export function injectBug(world: EtcdSimulation, name: BugName): void {
  for (const member of world.group.members) {
    const boot: Member["boot"] = member.boot.bind(member);
    member.boot = (options) => {
      const server = boot(options);
      patchServer(server, name);
      return server;
    };
  }
}

function patchServer(server: Server, name: BugName): void {
  switch (name) {
    case "read-without-index":
      readWithoutIndex(server);
      return;
    case "commit-without-majority":
      commitWithoutMajority(server);
      return;
    case "lost-fsync":
      loseFsync(server);
      return;
    case "double-vote":
      forgetVote(server);
      return;
    case "wiped-member":
      // This bug needs no patch. It is injected as a fault of type "wipe" in the fuzz plan.
      return;
    case "lease-not-extended":
      endLeasesAtOnce(server);
      return;
    case "key-outlives-lease":
      // A lease that ends deletes none of its keys.
      server.store.leases.keysOf = () => [];
      return;
    case "watch-skips-after-snapshot":
      skipARevision(server);
      return;
    default:
      unreachable(name);
  }
}

/**
 * Injects a bug: the leader serves linearizable reads at its commit index without confirming that it is still
 * the leader.
 */
function readWithoutIndex(server: Server): void {
  const { loop } = server;
  const readIndex = loop.readIndex.bind(loop);
  loop.readIndex = (context) => {
    if (loop.node.role === "leader") server.after(0, () => server.readState(context, loop.node.commitIndex));
    else readIndex(context);
  };
}

/** Injects a bug: the leader treats entries as replicated as soon as it has sent them. */
function commitWithoutMajority(server: Server): void {
  const send = server.send.bind(server);
  server.send = (message, beat) => {
    send(message, beat);
    if (message.type !== "AppendEntries" || message.entries.length === 0) return;
    const { from, to, term, prevLogIndex, entries } = message;
    const index = prevLogIndex + entries.length;
    const answer: Message = {
      type: "AppendEntriesResponse",
      from: to,
      to: from,
      term,
      success: true,
      index,
      hintIndex: 0,
      hintTerm: 0,
    };
    server.after(1, () => {
      if (server.loop.node.role === "leader" && server.loop.node.term === term)
        server.loop.receive(answer, undefined);
    });
  };
}

/** Injects a bug: the disk acknowledges the last write without persisting it. */
function loseFsync(server: Server): void {
  const { loop } = server;
  const image = loop.image.bind(loop);
  const saved = loop.saved.bind(loop);
  let before: DurableImage | undefined;
  loop.saved = () => {
    before = image(false);
    saved();
  };
  loop.image = (keepsWritten, tornEntries) =>
    keepsWritten || before === undefined ? image(keepsWritten, tornEntries) : before;
}

/** Injects a bug: a member persists its term but not its vote. */
function forgetVote(server: Server): void {
  const { loop } = server;
  const image = loop.image.bind(loop);
  loop.image = (keepsWritten, tornEntries) => {
    const kept = image(keepsWritten, tornEntries);
    return { ...kept, hardState: { ...kept.hardState, votedFor: NONE } };
  };
}

/** Injects a bug: a new leader expires all leases instead of extending them. */
function endLeasesAtOnce(server: Server): void {
  const { leases } = server.store;
  const promote = leases.promote.bind(leases);
  leases.promote = (_, nowUs) => promote(-nowUs, nowUs);
}

/** Injects a bug: watches that catch up after a snapshot start one revision too late. */
function skipARevision(server: Server): void {
  const { watches } = server;
  const moveTo = watches.switchHistory.bind(watches);
  watches.switchHistory = (history) => {
    const late: WatchHistory = {
      get revision() {
        return history.revision;
      },
      get compactRevision() {
        return history.compactRevision;
      },
      eventsFrom: (revision) => history.eventsFrom(revision + 1),
    };
    moveTo(late);
  };
}

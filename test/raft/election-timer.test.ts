import { expect, it } from "vitest";
import { disk, Group } from "./group.ts";

/** Member 1 times out after 11 ticks. It already has the candidate's term, so the term does not reset its timer. */
it.each([
  ["a granted vote resets", "RequestVote", 2, 1, "follower"],
  ["a refused vote does not reset", "RequestVote", 2, 0, "candidate"],
  ["a granted pre-vote does not reset", "PreVote", 3, 1, "candidate"],
] as const)("%s the election timer (§5.2)", (_, type, term, last, role) => {
  const group = new Group([1, 2, 3], { preVote: false, checkQuorum: false, disks: { 1: disk(2, [1]) } });
  group.tick(1, 10);
  group.deliver({ type, from: 2, to: 1, term, lastLogIndex: last, lastLogTerm: last, isTransfer: false });
  group.tick(1, 10);
  expect(group.node(1).role).toBe(role);
  group.tick(1, 1);
  expect(group.node(1).role).toBe("candidate");
});

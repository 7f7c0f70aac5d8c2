/**
 * Table tests of the strict reconfiguration check (membership/cluster.go, etcdserver/util.go and server.go in
 * etcd 3.5).
 */
import { describe, expect, it } from "vitest";
import {
  isConnectedAfterAdding,
  isConnectedAfterRemoving,
  isConnectedSince,
  isReadyToAddVoter,
  isReadyToPromote,
  isReadyToRemoveVoter,
  quorumOf,
} from "../../../src/etcd/member/reconfiguration.ts";

describe("the strict reconfiguration check", () => {
  it("requires more than half of the members for a quorum", () => {
    expect([1, 2, 3, 4, 5].map(quorumOf)).toEqual([1, 2, 2, 3, 3]);
  });

  it.each([
    // The columns are the number of voters, how many of them have started, and whether adding a voter is
    // allowed. The started voters must be a quorum of the enlarged cluster. A single-member cluster is
    // exempt.
    [1, 1, true],
    [2, 2, true],
    [2, 1, false],
    [3, 3, true],
    [3, 2, false],
    [4, 3, true],
    [4, 2, false],
    [5, 4, true],
    [5, 3, false],
  ])("with %i voters of which %i have started, allows adding a voter: %s", (voters, started, allowed) => {
    expect(isReadyToAddVoter({ voters, started })).toBe(allowed);
  });

  it.each([
    [2, 2, true],
    [2, 1, false],
    [1, 1, true],
    [0, 0, false],
    [4, 3, true],
    [4, 2, false],
  ])(
    "with %i remaining voters of which %i have started, allows the removal: %s",
    (voters, started, allowed) => {
      expect(isReadyToRemoveVoter({ voters, started })).toBe(allowed);
    },
  );

  it.each([
    [1, 1, true],
    [3, 3, true],
    [3, 2, true],
    [3, 1, false],
    [2, 1, true],
  ])(
    "with %i voters of which %i have started, allows promoting a started learner: %s",
    (voters, started, allowed) => {
      expect(isReadyToPromote({ voters, started })).toBe(allowed);
    },
  );

  it("allows adding a member with 1 of 1, 3 of 3 or 4 of 5 voters connected", () => {
    expect(isConnectedAfterAdding(1, 1)).toBe(true);
    expect(isConnectedAfterAdding(3, 3)).toBe(true);
    expect(isConnectedAfterAdding(2, 3)).toBe(false);
    expect(isConnectedAfterAdding(3, 5)).toBe(false);
    expect(isConnectedAfterAdding(4, 5)).toBe(true);
  });

  it("allows removing a connected voter only if a connected quorum remains", () => {
    expect(isConnectedAfterRemoving(3, 3)).toBe(true);
    expect(isConnectedAfterRemoving(2, 3)).toBe(false);
    expect(isConnectedAfterRemoving(4, 5)).toBe(true);
    expect(isConnectedAfterRemoving(3, 5)).toBe(false);
  });

  it("counts a member as connected since a time only if it connected before then", () => {
    const peers = { activeSinceUs: (member: number) => (member === 1 ? 500 : undefined) };
    expect(isConnectedSince(peers, 1, 501)).toBe(true);
    expect(isConnectedSince(peers, 1, 500)).toBe(false);
    expect(isConnectedSince(peers, 2, 501)).toBe(false);
  });
});

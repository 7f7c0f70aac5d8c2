import { describe, expect, it } from "vitest";
import { listsItsMembers, mayBeQuorum } from "../../../src/scenario/applications/peers.ts";

const run = (args: string): string => `container main example.org/thing:1 ${args}`;

describe("the members of the StatefulSet meta", () => {
  it.each<[string, number, string[], "quorum" | "suspected" | "neither"]>([
    ["all in one flag", 3, [run("--peers=meta-0.meta:7000,meta-1.meta:7000,meta-2.meta:7000")], "quorum"],
    ["all in a variable", 2, ["NODES=meta-0:7000,meta-1:7000"], "quorum"],
    [
      "etcd's flag, filled by a script",
      3,
      [run("--initial-cluster meta-$i=http://meta-$i.meta:2380")],
      "quorum",
    ],
    ["two seeds of five", 5, [run("--join=meta-0.meta,meta-1.meta")], "suspected"],
    ["a list for gossip", 2, [run("--memberlist.join=meta-0.meta,meta-1.meta")], "suspected"],
    ["a list in a file", 2, ["peers:", "  - meta-0.meta", "  - meta-1.meta"], "suspected"],
    ["a Raft setting", 3, [run("--raft-addr=:7000")], "suspected"],
    [
      "one member of several StatefulSets",
      1,
      [run("--initial-cluster=a=http://a:2380,b=http://b:2380")],
      "suspected",
    ],
    ["a single embedded etcd", 1, [run("--initial-cluster=default=http://localhost:2380")], "neither"],
    ["the members of another workload", 2, [run("--db=old-meta-0.db,old-meta-1.db")], "neither"],
    ["a primary that the others follow", 3, [run("--replicaof meta-0.meta 6379")], "neither"],
    ["a draft", 3, [run("--mode=draft --aircraft=1")], "neither"],
  ])("given as %s", (_, replicas, lines, expected) => {
    const isQuorum = listsItsMembers("meta", replicas, lines);
    expect(isQuorum ? "quorum" : mayBeQuorum("meta", replicas, lines) ? "suspected" : "neither").toBe(
      expected,
    );
  });
});

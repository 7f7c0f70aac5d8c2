/** Tests which steps a store gets for a loss. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import { recoverySteps, type StoreLoss } from "../../../src/cluster/applications/rules/recovery-steps.ts";
import { proceduresOf } from "../../../src/scenario/applications/procedure-table.ts";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.ts";
import { constant, partly } from "../../hand-made.ts";

function storeOf(name: string, fields: Partial<ApplicationModel> = {}): ApplicationModel {
  const profile = BUILT_IN_PROFILES.find((one) => one.name === name);
  if (profile === undefined) throw new Error(`no profile ${name}`);
  const serves = present(
    (["majority", "quorum", "primary"] as const).find((one) => one === profile.rule.serves),
    "it serves",
  );
  const { election = serves === "quorum" ? "none" : "members" } = profile.rule;
  return {
    ...partly<ApplicationModel>({
      serves,
      election,
      stepDownUs: constant(0),
      members: [{ role: "member", replicas: 3 }],
    }),
    procedures: proceduresOf(profile, profile.rule),
    ...fields,
  };
}

function outline(store: ApplicationModel, loss: StoreLoss): string | undefined {
  const recovery = recoverySteps(store, loss);
  return recovery && `${recovery.steps.join(" ")} | ${recovery.wayBack.join(" ")}`;
}

const QUORUM = { lacks: "quorum", hasBackup: true } as const;

describe("recoverySteps", () => {
  it.each<[string, StoreLoss, string | undefined]>([
    ["patroni", {}, " | "],
    ["patroni", { needsFence: true }, "fence | rebuildReplica"],
    ["patroni", { writes: "blocked" }, "relaxReplication | restoreReplication"],
    ["patroni", { lacks: "primary" }, "fence promoteReplica | rebuildReplica switchover"],
    [
      "patroni",
      { lacks: "primary", writes: "synchronous" },
      "fence promoteReplica | rebuildReplica relaxReplication switchover restoreReplication",
    ],
    ["redis-sentinel", QUORUM, "fence promoteReplica | rebuildReplica switchover"],
    ["redis-sentinel", { ...QUORUM, keepsHome: true }, "fence promoteReplica | rebuildReplica"],
    ["cassandra", QUORUM, undefined],
    ["galera", QUORUM, "fence forceQuorum | rebuildReplica"],
    ["zookeeper", QUORUM, "fence restoreData | rebuildReplica"],
    ["zookeeper", { lacks: "quorum" }, undefined],
    ["zookeeper", { lacks: "cluster" }, undefined],
    ["elasticsearch", QUORUM, "fence restoreData | rebuildReplica"],
    ["elasticsearch", { lacks: "quorum" }, undefined],
    ["rabbitmq", QUORUM, undefined],
    ["rabbitmq", { lacks: "data", hasBackup: true }, "fence restoreData | rebuildReplica"],
    ["kafka", QUORUM, undefined],
    ["kafka", { lacks: "cluster" }, "fence promoteReplica | rebuildReplica switchover"],
  ])("gives %s after %j: %s", (profile, loss, expected) => {
    expect(outline(storeOf(profile), loss)).toBe(expected);
  });

  it("promotes no replica that cannot lead", () => {
    const members = [
      { workload: "primary", role: "member", replicas: 1 },
      { workload: "replicas", role: "replica", replicas: 3 },
    ] as const;
    expect(outline(storeOf("redis-replication", { members }), { lacks: "primary" })).toBeUndefined();
  });

  it("follows the serving rule of a store without a product", () => {
    const { procedures: _, ...store } = storeOf("kafka");
    expect(outline(store, QUORUM)).toBe("fence forceQuorum | rebuildReplica");
  });
});

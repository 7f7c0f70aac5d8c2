import { afterAll, expect, it } from "vitest";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { stoppedWayBackRemedies } from "../../src/remedies/list/way-back.ts";
import { Workspace } from "../app/cli/harness.ts";
import { PG } from "../capacity/designs/support.ts";
import { partly } from "../hand-made.ts";
import { type Asked, alternativesFor } from "./situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const TAKEOVER = [{ fence: { of: PG, in: "city" } }, { promoteReplica: { of: PG, in: "remote" } }];
const FORCE = { forceNewCluster: "etcd-far-0" };
const RELAX = { relaxReplication: { of: PG } };
const REPAIR = { waitUntil: { reachable: "city" } };
const REBUILD = { rebuildReplica: { of: PG, in: "city" } };
const SWITCH = { switchover: { of: PG, to: "a" } };
const ADD = { addMember: "all" };

async function fixed(asked: Asked, steps: readonly object[], location = "city", more: object = {}) {
  const spec = {
    failures: [{ name: "loss", kind: "power", scope: { site: "city" }, at: "2m", for: "5m" }],
    controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
    applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "sync" } }] },
    actors: [{ name: "dr", when: { unreachable: { location, for: "1m" } }, after: "1m", do: steps }],
    ...more,
  };
  const { found } = await alternativesFor(workspace, { remoteNodes: 1, spec }, asked);
  expect(found.flatMap(({ again }) => again)).toEqual([]);
  expect(found.filter(({ changes }) => changes[0]?.caveats.length === 0)).toEqual([]);
  return found[0];
}

async function stepsAfter(asked: Asked, steps: readonly object[], location?: string) {
  const data = [{ of: PG, writes: "10/s", size: "1GB", copyRate: "1Gbit/s" }];
  return (await fixed(asked, steps, location, { data }))?.files.field(["actors", 0, "do"]);
}

it.each<[Asked["fix"], string, object[], object[]]>([
  ["rebuildBeforeSwitchover", "dr", [...TAKEOVER, REPAIR, SWITCH], [...TAKEOVER, REPAIR, REBUILD, SWITCH]],
  ["addMemberAfterRepair", "dr", [FORCE, ADD, RELAX], [FORCE, RELAX, REPAIR, ADD]],
  ["addMemberAfterRepair", "dr", [FORCE, ADD, REPAIR, SWITCH], [FORCE, REPAIR, ADD, SWITCH]],
  ["returnMembers", "etcd", [FORCE], [FORCE, REPAIR, ADD]],
  ["returnMembers", PG, [...TAKEOVER, REPAIR, ADD, SWITCH], [...TAKEOVER, REPAIR, ADD, REBUILD, SWITCH]],
  [
    "returnToSyncReplication",
    PG,
    [...TAKEOVER, RELAX, REPAIR, REBUILD],
    [...TAKEOVER, RELAX, REPAIR, REBUILD, { restoreReplication: { of: PG } }],
  ],
])("%s completes the way back for %s (case %#)", async (fix, subject, before, after) => {
  expect(await stepsAfter({ fix, subject }, before)).toEqual(after);
});

it("assumes only what the scenario does not state about a rebuild", async () => {
  const data = [{ of: PG, writes: "10/s", size: "3GB" }];
  const found = await fixed({ fix: "returnMembers", subject: PG }, TAKEOVER, "city", { data });
  expect(found?.files.field(["data"])).toEqual([{ ...data[0], copyRate: "1Gbit/s" }]);
  expect(found?.changes[0]?.assumes).toBe("shop/pg has a copyRate of 1Gbit/s");
});

it("leaves a runbook alone that does not act on the store, or that is not for a site", async () => {
  expect(await stepsAfter({ fix: "returnMembers", subject: PG }, [FORCE, REPAIR])).toBeUndefined();
  expect(await stepsAfter({ fix: "returnMembers", subject: "etcd" }, [FORCE], "a")).toBeUndefined();
});

it("gives a reason for a refusal that no step removes, and a fix for an early addMember", () => {
  const early = { runbook: "etcd-team", kind: "addMember", fromSeconds: 50, toSeconds: 150 };
  const refused = { runbook: "dr", kind: "switchover", refusal: "membersCutOff" } as const;
  const timeline = { steps: [early], wayBack: { repairedSeconds: 100, steps: [refused] } };
  expect(stoppedWayBackRemedies(partly<FailureOutcome>({ timeline }))).toMatchObject([
    { notSimulatedBecause: expect.any(String) },
    { fix: "addMemberAfterRepair", subject: "etcd-team" },
  ]);
});

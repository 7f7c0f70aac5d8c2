import { afterAll, expect, it } from "vitest";
import type { CauseFacts } from "../../src/base/metrics/cause-facts.ts";
import { Workspace } from "../app/cli/harness.ts";
import { PG } from "../capacity/designs/support.ts";
import { type Asked, alternativesFor } from "./situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const fence = (of: string) => ({ fence: { of, in: "city" } });
const timed = (step: object, duration = "1m") => ({ ...step, duration });
const ETCD = { forceNewCluster: "etcd-far-0" };
const PROMOTE = { promoteReplica: { of: PG, in: "remote" } };
const RELAX = { relaxReplication: { of: PG } };
const SHIFT = { shiftTrafficFrom: "city" };
const REPAIR = { waitUntil: { reachable: "city" } };
const LOSS = { name: "loss", kind: "power", scope: { site: "city" }, at: "2m" };

const runbook = (steps: readonly object[], location = "city") => ({
  name: `dr-${location}`,
  when: { unreachable: { location, for: "1m" } },
  after: "7m",
  do: steps,
});
const of = (subject: string, facts: CauseFacts = {}) => ({ subject, cause: { failure: "loss", facts } });

async function fixed(asked: Omit<Asked, "fix">, actors: readonly object[], more: object = {}) {
  const spec = {
    failures: [LOSS],
    controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
    applications: { rules: [{ of: PG, profile: "patroni", replication: { mode: "sync" } }] },
    actors,
    ...more,
  };
  const { found } = await alternativesFor(
    workspace,
    { remoteNodes: 1, spec },
    { fix: "runbookStep", ...asked },
  );
  expect(found.flatMap(({ again }) => again)).toEqual([]);
  return { change: found[0]?.changes[0], actors: found[0]?.files.field(["actors"]) };
}

it.each<[string, Omit<Asked, "fix">, object[], object[]]>([
  [
    "etcd before the store that needs the API",
    of("etcd"),
    [{ wait: "2m" }, fence(PG), timed(PROMOTE, "2m")],
    [{ wait: "2m" }, fence(PG), timed(fence("etcd")), timed(ETCD, "12m"), timed(PROMOTE, "2m")],
  ],
  [
    "a promotion after etcd, and before the traffic",
    of(PG, { outage: "noCandidate" }),
    [fence("etcd"), ETCD, SHIFT],
    [fence("etcd"), timed(fence(PG)), ETCD, timed(PROMOTE, "4m"), SHIFT],
  ],
  [
    "relaxReplication after the promotion, and its way back after the repair",
    of(PG, { outage: "noSyncReplica" }),
    [fence(PG), PROMOTE, REPAIR],
    [fence(PG), PROMOTE, timed(RELAX), REPAIR, { restoreReplication: { of: PG } }],
  ],
  ["a fence before a promotion that loses data", { subject: PG }, [PROMOTE], [timed(fence(PG)), PROMOTE]],
  ["a shift of the traffic last", of("traffic"), [fence("etcd"), ETCD], [fence("etcd"), ETCD, timed(SHIFT)]],
])("puts %s", async (_, asked, before, after) => {
  const { actors, change } = await fixed(asked, [runbook([SHIFT], "a"), runbook(before)]);
  expect(actors).toEqual([runbook([SHIFT], "a"), runbook(after)]);
  expect(change).toMatchObject({ of: "runbook dr-city", caveats: [expect.any(String)] });
});

it("adds a step to the runbook that acts on the store, if two teams react to the loss", async () => {
  const databaseTeam = (steps: readonly object[]) => ({ ...runbook(steps), name: "database" });
  const { actors } = await fixed(of(PG, { outage: "noSyncReplica" }), [
    runbook([fence("etcd"), ETCD]),
    databaseTeam([fence(PG), PROMOTE, SHIFT]),
  ]);
  expect(actors).toEqual([
    runbook([fence("etcd"), ETCD]),
    databaseTeam([fence(PG), PROMOTE, timed(RELAX), SHIFT]),
  ]);
});

it("writes the runbook of init for a site that has none, and states its times", async () => {
  const { actors, change } = await fixed(of("etcd"), []);
  expect(actors).toEqual([
    {
      name: "recover-city",
      when: { unreachable: { location: "city", unless: "remote", for: "0s" } },
      after: "25m",
      do: [timed(fence("etcd")), timed(ETCD, "12m"), REPAIR, { addMember: "all" }],
    },
  ]);
  expect(change?.assumes).toBe("the decision takes 25m, fence takes 1m and forceNewCluster takes 12m");
});

it("lets users return to a repaired site", async () => {
  const asked = { subject: "entryPoint/gslb", cause: { kind: "manualFailback" as const } };
  const { actors } = await fixed(asked, [runbook([SHIFT])], { failures: [{ ...LOSS, for: "3m" }] });
  expect(actors).toEqual([runbook([SHIFT, REPAIR, { restoreTrafficTo: "city" }])]);
});

it("adds no fence without a takeover, and no step that the product does not document", async () => {
  expect((await fixed({ subject: PG }, [runbook([SHIFT])])).change).toBeUndefined();
  const zookeeper = { applications: { rules: [{ of: PG, profile: "zookeeper" }] }, data: undefined };
  expect((await fixed(of(PG, { outage: "tooFewMembers" }), [], zookeeper)).change).toBeUndefined();
});

it.each([
  [{ failover: "60s" }, "4m"],
  [{ preset: "rds-multi-az" }, "5m"],
])("promotes the standby of an external store with %j in %s", async (product, duration) => {
  const external = [
    { name: "db", ...product, centres: ["a", "b"], standby: { centres: ["far"], lag: "1s" } },
  ];
  const { actors } = await fixed(of("external/db", { outage: "notPromoted" }), [runbook([SHIFT])], {
    external,
  });
  const promote = { promoteReplica: { of: "external/db", in: "remote" } };
  expect(actors).toEqual([runbook([timed(fence("external/db")), timed(promote, duration), SHIFT])]);
});

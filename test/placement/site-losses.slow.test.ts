/** Tests which repairs of a site a scenario states, and where they leave the pods. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { canHave, HISTORIES } from "../../src/placement/sampling/histories.ts";
import { withSimulatedRepairs } from "../../src/placement/sampling/simulated-repairs.ts";
import { loseAndRepairSite } from "../../src/placement/sampling/site-loss.ts";
import { specOf, spread, textOf, ZONE } from "../assessment/challenge/support.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { app } from "../outages/company.ts";
import { TWO_SITES } from "./history-designs.ts";
import { start } from "./started.ts";

const [WEB, DB] = ["deployment/default/web", "statefulset/default/db"];
const PODS = app("web", 3, { pod: spread("web", ZONE, "ScheduleAnyway") });

const ETCD = { controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } } };

const lostFor = (duration?: string) => ({
  failures: [{ kind: "power", scope: { site: "city" }, at: "3m", for: duration }],
});
const runbook = (...steps: object[]) => ({
  actors: [{ name: "dr", when: { unreachable: { location: "city", for: "0s" } }, after: "25m", do: steps }],
});
const [REACHABLE, READY] = [{ reachable: "city" }, { nodesReady: { site: "city" } }].map((waitUntil) => ({
  waitUntil,
})) as [object, object];
const RESTART = { rolloutRestart: WEB };
const CITY = { site: "city" };

describe("after the loss and repair of the city", () => {
  const { started, options, placedOn } = start(PODS, {}, TWO_SITES);

  it.each<[string, object, boolean[]]>([
    ["a failure that ends", lostFor("15m"), [true]],
    ["a failure that ends before the eviction", lostFor("1m"), [false]],
    ["a way back without a restart", runbook(REACHABLE), [true]],
    ["a restart once the nodes are Ready", runbook(REACHABLE, READY, RESTART), [false]],
    ["a restart while the nodes boot", runbook(REACHABLE, RESTART), [true]],
    ["a restart after the time to boot", runbook(REACHABLE, { wait: "5m" }, RESTART), [false]],
    [
      "a restart while the nodes are cordoned",
      runbook({ cordon: CITY }, READY, RESTART, { uncordon: CITY }),
      [true],
    ],
    ["a restart after an uncordon", runbook({ cordon: CITY }, READY, { uncordon: CITY }, RESTART), [false]],
    ["a restart on nodes that are out of service", runbook({ outOfService: CITY }, READY, RESTART), [true]],
    [
      "a wait that ends before the nodes are NotReady",
      { actors: [{ ...runbook(READY, RESTART).actors[0], after: "10s" }] },
      [true],
    ],
    [
      "a runbook that never fires",
      {
        actors: [
          {
            ...runbook(READY, RESTART).actors[0],
            when: { serviceDown: { service: "default/web", for: "10m" } },
          },
        ],
      },
      [true],
    ],
    ["deleted pods", runbook(READY, { deletePods: { of: WEB } }), [false]],
    [
      "a failure that ends before the runbook begins",
      { ...lostFor("15m"), ...runbook(READY, RESTART) },
      [false, true],
    ],
    ["a failure that the runbook handles", { ...lostFor("1h"), ...runbook(READY, RESTART) }, [false, false]],
    [
      "a restart at a fixed time",
      { ...lostFor("15m"), actors: [{ name: "ops", at: "25m", do: [RESTART] }] },
      [false],
    ],
    [
      "a restart before the repair",
      { ...lostFor("15m"), actors: [{ name: "ops", at: "17m", do: [RESTART] }] },
      [true],
    ],
    ["a restored etcd", { ...ETCD, ...runbook({ forceNewCluster: "etcd-far-0" }, REACHABLE) }, [true]],
    ["no quorum, and so no eviction", { ...ETCD, ...lostFor("15m") }, []],
    ["a failure without an end", lostFor(), []],
  ])("%s decides whether all pods are in far", (_, spec, expected) => {
    const { model } = compiledOf(textOf(specOf(PODS, { ...TWO_SITES, ...spec })));
    const repairs = withSimulatedRepairs([{ ...started, model }], { ...options, model })[0]?.repairs ?? [];
    const areAllFar = repairs.map((repair) => {
      const rehearsal = placedOn("a-w-0", "b-w-0", "far-w-0");
      loseAndRepairSite(rehearsal, repair);
      return rehearsal.layout().every(({ node }) => node === "far-w-0");
    });
    expect(areAllFar).toEqual(expected);
  });

  it.each([
    [[], [{ of: "etcd", lacks: "members", count: 1, size: 3 }]],
    [[{ addMember: "all" }], []],
  ])("a forced etcd with the way back %j lacks %j", (wayBack, expected) => {
    const steps = [
      { fence: { of: "etcd", in: "city" } },
      { forceNewCluster: "etcd-far-0" },
      REACHABLE,
      ...wayBack,
    ];
    const { model } = compiledOf(textOf(specOf(PODS, { ...TWO_SITES, ...ETCD, ...runbook(...steps) })));
    const [cluster] = withSimulatedRepairs([{ ...started, model }], { ...options, model });
    expect(cluster?.repairs?.flatMap(({ unrestored }) => unrestored)).toEqual(expected);
  });

  it.each([
    ["far-w-0", []],
    ["a-w-0", [{ switchover: { of: DB, to: "a" } }]],
  ])("the primary is on %s", (node, wayBack) => {
    const spec = {
      ...TWO_SITES,
      objectives: [],
      applications: { rules: [{ of: DB, profile: "patroni", primaryIn: ["a"] }] },
      ...runbook({ promoteReplica: { of: DB, in: "remote" } }, REACHABLE, ...wayBack),
    };
    const { started, options, placedOn } = start(app("db", 3, { kind: "StatefulSet" }), {}, spec);
    Object.assign(started, withSimulatedRepairs([started], options)[0]);
    const rehearsal = placedOn("a-w-0", "b-w-0", "far-w-0");
    expect(canHave("siteLoss", rehearsal)).toBe(true);
    HISTORIES.siteLoss(rehearsal, 0);
    expect(rehearsal.nodeOf(present(rehearsal.roles[0], "db has roles").primary)).toBe(node);
  });
});

it.each<[string, object, boolean]>([
  ["no repair is stated", lostFor(), true],
  ["a repair is stated", lostFor("15m"), false],
  ["no pod would move", ETCD, false],
  [
    "only the site's loss has an objective",
    { objectives: [{ ...TWO_SITES.objectives[0], under: CITY }] },
    false,
  ],
  ["nothing is required", { objectives: [] }, false],
])("whether pods are assumed to be spread again if %s", (_, spec, isAssumed) => {
  const { assumptions = [] } = compiledOf(textOf(specOf(PODS, { ...TWO_SITES, ...spec })));
  expect(assumptions.some(({ field, text }) => field === "actors" && text.endsWith("site city"))).toBe(
    isAssumed,
  );
});

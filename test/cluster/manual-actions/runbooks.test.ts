/** Tests the triggers, times and waits of runbooks against times that are worked out by hand. */

import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { expectRefusal } from "../refusal.ts";
import { compiledOf } from "../scenarios.ts";
import { CITY_LOST, SCALE_STANDBY, twoSites } from "./runbook-support.ts";

const WEB_DOWN = { serviceDown: { service: "default/web", for: "1m" } };
const unreachable = (location: string) => ({ unreachable: { location, for: "1m" } });

function runOf(actor: object, failures: readonly object[] = [CITY_LOST], spec: object = {}) {
  const actors = [{ name: "dr", when: WEB_DOWN, after: "2m", do: [SCALE_STANDBY], ...actor }];
  const { model, policies } = compiledOf(JSON.stringify(twoSites({ failures, actors, ...spec })));
  return simulate(model, present(policies[0], "a policy"), 0);
}

const minutes = (us: number | null | undefined) => (us == null ? us : us / MINUTE);

describe("a trigger", () => {
  it("counts an outage from its start, and then lets the time to decide pass", () => {
    const [run] = runOf({}).runbooks ?? [];
    expect([run?.sinceUs, run?.triggeredUs, run?.steps[0]?.startUs].map(minutes)).toEqual([2, 3, 5]);
    expect(run?.steps[0]?.text).toBe("scale standby to 2");
  });

  it("ignores an outage that is milder than `below`", () => {
    const failures = [{ ...CITY_LOST, scope: { node: "a-app-0" } }];
    const when = (below: string) => ({ serviceDown: { service: "default/web", for: "10s", below } });
    expect(runOf({ when: when("60%") }, failures).runbooks).toHaveLength(1);
    expect(runOf({ when: when("40%") }, failures).runbooks).toBeUndefined();
  });

  it.each([
    ["city", "the city has no power", CITY_LOST, true],
    ["far", "the city has no power", CITY_LOST, false],
    ["city", "only a has no power", { ...CITY_LOST, scope: { centre: "a" } }, false],
    ["far", "far is isolated", { ...CITY_LOST, kind: "isolate", scope: { centre: "far" } }, true],
    ["city", "far is isolated", { ...CITY_LOST, kind: "isolate", scope: { centre: "far" } }, false],
    ["a", "one link is down", { ...CITY_LOST, kind: "linkDown", scope: { between: ["a", "b"] } }, false],
  ])("tells whether %s is unreachable when %s", (location, _, failure, isTriggered) => {
    expect(runOf({ when: unreachable(location) }, [failure]).runbooks !== undefined).toBe(isTriggered);
  });

  it("does not fire for a centre while the location in `unless` is lost too", () => {
    const when = { unreachable: { location: "a", unless: "b", for: "1m" } };
    expect(runOf({ when }, [{ ...CITY_LOST, scope: { centre: "a" } }]).runbooks).toHaveLength(1);
    expect(runOf({ when }, [CITY_LOST]).runbooks).toBeUndefined();
  });

  it("sees a city that is cut off only from the remote centre, and waits until it is connected again", () => {
    const actor = {
      when: { unreachable: { location: "city", from: "far", for: "1m" } },
      do: [{ waitUntil: { reachable: "city" } }],
    };
    const farFails = { ...CITY_LOST, scope: { centre: "far" }, for: "8m" };
    const [run] = runOf(actor, [{ ...farFails, kind: "isolate" }]).runbooks ?? [];
    expect(minutes(run?.triggeredUs)).toBe(3);
    expect(minutes(run?.endUs)).toBeCloseTo(10.2, 0);
    expect(runOf(actor, [farFails]).runbooks).toBeUndefined();
  });

  it("calls the runbook off if the outage ends before the decision", () => {
    const { runbooks = [] } = runOf({ when: unreachable("city") }, [{ ...CITY_LOST, for: "2m" }]);
    expect(runbooks.map(({ steps, endUs }) => [steps.length, minutes(endUs)])).toEqual([[0, 5]]);
  });

  it("does not start a runbook that is still running", () => {
    const failures = [{ ...CITY_LOST, at: ["2m", "7m"], for: "4m" }];
    const startsOf = (wait: string) =>
      runOf({ when: unreachable("city"), do: [{ wait }] }, failures).runbooks?.map((one) =>
        minutes(one.triggeredUs),
      );
    expect(startsOf("1m")).toEqual([3, 8]);
    expect(startsOf("20m")).toEqual([3]);
  });
});

describe("a step", () => {
  it("acts when its `duration` has passed", () => {
    const { pods, runbooks } = runOf({ do: [{ ...SCALE_STANDBY, duration: "3m" }] });
    const created = pods
      .filter(({ workload }) => workload.endsWith("standby"))
      .map((pod) => minutes(pod.createdUs));
    expect(created).toEqual([expect.closeTo(8, 1), expect.closeTo(8, 1)]);
    expect(minutes(runbooks?.[0]?.steps[0]?.startUs)).toBe(5);
  });

  it("waits until its state holds", () => {
    const waits = [
      { podsReady: "deployment/default/standby" },
      { serviceUp: "default/web" },
      { reachable: "city" },
      { nodesReady: { site: "city" } },
    ];
    const steps = [SCALE_STANDBY, ...waits.map((waitUntil) => ({ waitUntil }))];
    const { runbooks } = runOf({ do: steps }, [{ ...CITY_LOST, for: "8m" }], { kubelet: { boot: "2m" } });
    const [, podsReady, serviceUp, reachable, nodesReady] =
      runbooks?.[0]?.steps.map(({ endUs }) => minutes(endUs)) ?? [];
    expect(podsReady).toBeGreaterThan(5.1);
    expect(serviceUp).toBeLessThan(6);
    expect(reachable).toBeCloseTo(10, 1);
    expect(nodesReady).toBeCloseTo(12.1, 0);
  });

  it("waits for etcd's leader", () => {
    const controlPlane = { etcd: { members: { a: 1, b: 1, far: 1 } } };
    const steps = [{ waitUntil: { etcdHasLeader: true } }];
    const { runbooks } = runOf({ do: steps }, [{ ...CITY_LOST, for: "6m" }], { controlPlane });
    expect(minutes(runbooks?.[0]?.endUs)).toBeGreaterThan(8);
  });

  it.each([{ like: "a-app-0", centre: "far" }, { like: "far/app" }])(
    "adds nodes %j that take the Pending pods",
    (template) => {
      const scale = { scale: { ...SCALE_STANDBY.scale, replicas: 10 } };
      const add = { addNodes: { ...template, count: 2 }, duration: "4m" };
      const { pods } = runOf({ do: [scale, add] });
      const onAdded = pods.filter(({ node }) => node.startsWith("far-added-"));
      expect(onAdded).toHaveLength(6);
      for (const { scheduledUs } of onAdded) expect(minutes(scheduledUs)).toBeGreaterThan(9);
    },
  );

  it("stops the runbook with a cause if it cannot work", () => {
    const add = { addNodes: { like: "a-app-0", count: 1 }, duration: "1m" };
    const { runbooks, conditions } = runOf({ do: [add, SCALE_STANDBY] });
    expect(runbooks?.[0]?.steps.map(({ refusal }) => refusal)).toEqual(["centreDown"]);
    expect(conditions).toContainEqual(
      expect.objectContaining({ condition: "stepRefused", cause: "centreDown", detail: "add 1 node in a" }),
    );
  });
});

it("gives no failure trial to a node that a runbook has yet to add", () => {
  const add = { addNodes: { like: "far-app-0", count: 2 }, duration: "1m" };
  const failures = [{ kind: "power", scope: { eachNode: true }, at: "2m", separateRuns: true }];
  const actors = [{ name: "dr", when: WEB_DOWN, after: "2m", do: [add] }];
  const { model } = compiledOf(JSON.stringify(twoSites({ failures, actors })));
  expect([model.topology.nodes.length, model.failures.length]).toEqual([5, 3]);
});

it("compares the requests of a lost workload with the nodes of its standby", () => {
  const [{ fits = [] } = {}] = runOf({}).facts?.remainingCapacity ?? [];
  expect(fits).toMatchObject([{ withoutNodes: [], bottleneck: { workloads: ["deployment/default/web"] } }]);
});

it.each([
  [{ after: undefined }, "actors[0]"],
  [{ when: { serviceDown: { service: "default/wbe", for: "1m" } } }, "serviceDown.service"],
  [{ when: { unreachable: { location: "city", from: "a", for: "1m" } } }, "unreachable.from"],
  [{ when: unreachable("town") }, "unreachable.location"],
  [{ do: [{ addNodes: { like: "far-app-0", count: 1 } }] }, "do[0]"],
  [{ do: [{ addNodes: { like: "far-app-9", count: 1 }, duration: "1m" }] }, "addNodes.like"],
  [{ do: [{ addNodes: { like: "far/db", count: 1 }, duration: "1m" }] }, "addNodes.like"],
  [{ do: [{ wait: "1m", duration: "1m" }] }, "do[0].duration"],
  [{ do: [{ duration: "1m" }] }, "do[0]"],
  [{ do: [{ waitUntil: { etcdHasLeader: true } }] }, "etcdHasLeader"],
])("refuses the actor %j", (actor, path) => {
  expectRefusal(() => runOf(actor), path);
});

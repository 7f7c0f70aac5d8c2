/** Tests how the search for a margin makes each input worse. The times are small numbers of µs. */
import { expect, it } from "vitest";
import * as changes from "../../../src/assessment/margins/changes.ts";
import type { EntryPointModel } from "../../../src/cluster/entry-points/rules/model.ts";
import type { Routing } from "../../../src/topology/routing.ts";
import { constant, DB, modelWith, type Partly, partly } from "../../hand-made.ts";

const STEPS = [
  { kind: "wait", forUs: 10 },
  { kind: "drain", takesUs: constant(20) },
  { kind: "addNodes", takesUs: constant(30) },
] as const;

it("slower people react and work longer, but wait no longer for new nodes", () => {
  const timed = { afterUs: constant(5), steps: STEPS, trigger: { kind: "at", timesUs: [50, 110] } } as const;
  const model = modelWith({
    actors: [
      { ...timed, name: "responder" },
      { ...timed, name: "routine" },
      { ...timed, trigger: { forUs: 4 } },
    ],
  });
  expect(changes.withSlowerPeople(model, 3, new Set(["responder"]), 100).actors).toMatchObject([
    {
      trigger: { timesUs: [50, 130] },
      afterUs: constant(15),
      steps: [{ forUs: 30 }, { takesUs: constant(60) }, STEPS[2]],
    },
    { trigger: timed.trigger },
    { trigger: { forUs: 12 } },
  ]);
});

it.each([
  [25, 30],
  [40, 40],
])("nodes that take 30 and are raised to %d take %d", (us, expected) => {
  const model = modelWith({
    actors: [{ steps: STEPS }],
    autoscaling: { nodes: { provisioningUs: constant(30) } },
  });
  expect(changes.withDelivery(model, us).actors[0]?.steps).toEqual([
    ...STEPS.slice(0, 2),
    { kind: "addNodes", takesUs: constant(expected) },
  ]);
  expect(changes.withProvisioning(model, us).autoscaling?.nodes?.provisioningUs).toEqual(constant(expected));
});

it("a slower detection replaces every timer of one store", () => {
  const store = {
    crashDetectionUs: constant(1),
    heartbeat: { reconnects: true, attempts: 3 },
    removal: { afterElectionUs: constant(1) },
    lock: { ttlUs: 1 },
    shards: {},
    stepDownUs: constant(1),
  };
  const slow = constant(9);
  expect(
    changes.withDetection(modelWith({ applications: [store, { ...store, name: DB }] }), DB, 9).applications,
  ).toEqual([
    store,
    {
      name: DB,
      detectionUs: slow,
      heartbeat: { reconnects: true },
      removal: { afterElectionUs: slow },
      lock: { ttlUs: 9 },
      shards: {},
      stepDownUs: slow,
    },
  ]);
});

it.each([
  [30, 60],
  [7, 7],
])("a failover of 30 that takes twice as long turns a write timeout of %d into %d", (timeoutUs, expected) => {
  const store = {
    detectionUs: constant(20),
    promotionUs: constant(10),
    heartbeat: { timeoutUs: 30 },
    replication: { timeoutUs },
  };
  expect(
    changes.withSlowerFailover(modelWith({ placedStores: [store, { ...store, name: DB }] }), DB, 2)
      .placedStores,
  ).toMatchObject([
    store,
    {
      detectionUs: constant(40),
      promotionUs: constant(20),
      heartbeat: { timeoutUs: 60 },
      replication: { timeoutUs: expected },
    },
  ]);
});

it("a longer lag reaches the asynchronous copies of one store, and shortens none", () => {
  const source = {
    copies: [
      { mode: "async", lagUs: 1 },
      { mode: "async", lagUs: 9 },
      { mode: "sync", lagUs: 0 },
    ],
  } as const;
  const lags = (lagUs: number) => ({
    name: DB,
    replication: { lagUs },
    acrossClusters: { lagUs },
    standby: { lagUs },
  });
  const { data, placedStores } = changes.withLag(
    modelWith({ data: [{ of: DB, source }, { source }], placedStores: [lags(1)] }),
    DB,
    5,
  );
  expect(data?.map((one) => one.source?.copies.map(({ lagUs }) => lagUs))).toEqual([
    [5, 9, 0],
    [1, 9, 0],
  ]);
  expect(placedStores).toEqual([lags(5)]);
});

const check = (failures: number) => ({ check: { failures, everyUs: 10 } });

it.each<[Partly<EntryPointModel>, number]>([
  [{ kind: "dns", ...check(3) }, 50],
  [{ kind: "cloudLoadBalancer", services: { web: check(2), api: check(3) } }, 50],
  [{ kind: "bgp", holdUs: 30 }, 45],
  [{ kind: "bgp", holdUs: 90, bfd: { multiplier: 5, intervalUs: 6 } }, 45],
  [{ kind: "vrrp", advertUs: 10 }, 45],
])("the entry point %j detects a loss in 30, and in %d when it is raised to 45", (fields, raised) => {
  const entry = partly<EntryPointModel>(fields);
  expect([entry, changes.withDetectionTime(entry, 45)].map(changes.detectingUs)).toEqual([30, raised]);
});

it.each<[string, (timeoutUs: number) => Partly<Routing>]>([
  ["a stated time", (us) => ({ kind: "convergence", timeUs: constant(us) })],
  ["OSPF", (timeoutUs) => ({ kind: "ospf", hello: { timeoutUs } })],
  ["BGP", (timeoutUs) => ({ kind: "bgp", keepalive: { timeoutUs } })],
  ["BFD", (timeoutUs) => ({ kind: "bgp", keepalive: { timeoutUs: 90 }, bfd: { timeoutUs } })],
])("slower rerouting with %s raises the timer that decides", (_, routingOf) => {
  expect(changes.reroutingUs(partly(routingOf(30)))).toBe(30);
  expect(
    changes.withRerouting(modelWith({ topology: { routing: routingOf(30) } }), 45).topology.routing,
  ).toEqual(routingOf(45));
});

/** Tests the sampling of placements on clusters of a few nodes with 8 CPUs each. Only their start is simulated. */

import { describe, expect, it } from "vitest";
import { settleDescheduler } from "../../src/placement/sampling/descheduling.ts";
import { actualPlacement, samplingSteps, simplestFirst } from "../../src/placement/sampling/samples.ts";
import { drainsWithLosses, shortagesOf } from "../../src/placement/sampling/shortages.ts";
import { HOST, spread, ZONE } from "../assessment/challenge/support.ts";
import { modelWith } from "../hand-made.ts";
import { app } from "../outages/company.ts";
import { start } from "./started.ts";

const [WEB, DB] = ["deployment/default/web", "statefulset/default/db"];
const THREE_ZONES = { a: 1, b: 1, c: 1 };

function withSpec([workload, ...others]: object[], fields: object): object[] {
  return [{ ...workload, spec: { ...(workload as { spec: object }).spec, ...fields } }, ...others];
}

function noEvictionsOf(name: string): object {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: { maxUnavailable: 0, selector: { matchLabels: { app: name } } },
  };
}

describe("a started cluster", () => {
  const bare = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "bare" },
    spec: { containers: [{ name: "main", image: "main" }] },
  };
  const { started, placedOn } = start(
    [
      ...app("web", 2),
      ...withSpec(app("huge", 1, { cpu: 9 }), { strategy: { type: "Recreate" } }),
      ...app("db", 3, { kind: "StatefulSet" }),
      ...withSpec(app("zk", 3, { kind: "StatefulSet" }), { podManagementPolicy: "Parallel" }),
      noEvictionsOf("db"),
      bare,
    ],
    THREE_ZONES,
    { applications: { rules: [{ of: DB, profile: "patroni" }] } },
    { placement: [{ of: DB, nodes: ["c-w-0", "b-w-0", "a-w-0"], exact: true }] },
  );

  it("says how each workload starts and rolls out", () => {
    expect(started.workloads).toMatchObject([
      {
        services: ["default/huge"],
        rollout: { surge: 0, unavailable: 1 },
        startsInTurn: false,
        replicas: [{ node: undefined, isEvictable: true }],
      },
      { name: WEB, rollout: { surge: 1, unavailable: 0 }, startsInTurn: false, isPinned: false },
      {
        name: DB,
        rollout: undefined,
        startsInTurn: true,
        isPinned: true,
        replicas: ["c-w-0", "b-w-0", "a-w-0"].map((node) => ({ node, isEvictable: false })),
      },
      { services: ["default/zk"], startsInTurn: false, isPinned: false },
    ]);
  });

  it("gives a second revision only to the three pods of Deployments", () => {
    expect(started.replicas.size).toBe(9 + 3);
  });

  it("leaves a pod without a controller in place", () => {
    expect(Array.from(placedOn().cluster.pods).flatMap(({ key, node }) => (node ? key : []))).toEqual([
      "default/bare",
    ]);
  });

  it("has a placement with its running replicas and its primary", () => {
    const [cluster] = actualPlacement([started]).clusters;
    expect(cluster?.layout).toHaveLength(8);
    expect(cluster?.roles).toEqual([{ of: DB, primary: "c-w-0", synchronous: [] }]);
  });

  it.each([
    ["patroni", [true, false, false]],
    ["zookeeper", [true, true, false]],
  ])("lets only the members of %s that exist at the first election win it", (profile, expected) => {
    const { roles } = start(app("db", 3, { kind: "StatefulSet" }), THREE_ZONES, {
      applications: { rules: [{ of: DB, profile }] },
    }).started;
    expect(roles[0]?.group.members.map(({ startsFirst }) => startsFirst)).toEqual(expected);
  });
});

describe("the samples", () => {
  it("come in a fixed number for each history, the simplest first", () => {
    const { started, options } = start(app("web", 1), { a: 1, b: 1 });
    const counts = { new: 100, upgrade: 100, rollout: 20, nodeLoss: 20, centreLoss: 30, several: 10 };
    const samples = samplingSteps([started], { ...options, hasHistory: true }).flatMap((step) => step());
    expect(simplestFirst(samples).map(({ history }) => history)).toEqual(
      Object.entries(counts).flatMap(([history, count]) => Array(count).fill(history)),
    );
    expect(samples.filter(({ seed }) => seed !== undefined)).toEqual([]);
  });

  it.each([
    ["none if all pods are pinned", [], 0],
    [
      "those of a new cluster if another workload is free, even if it stays Pending",
      app("huge", 1, { cpu: 9 }),
      100,
    ],
  ])("without history are %s", (_, others, count) => {
    const { started, options } = start(
      [...app("web", 1), ...others],
      { a: 2 },
      {},
      { placement: [{ of: WEB, nodes: ["a-w-1"] }] },
    );
    const nodes = samplingSteps([started], options)
      .flatMap((step) => step())
      .flatMap(({ clusters }) => clusters[0]?.layout.map(({ node }) => node));
    expect(nodes).toEqual(Array(count).fill("a-w-1"));
  });
});

describe("pods that have gathered in one zone", () => {
  const web = app("web", 3, { pod: spread("web", ZONE, "DoNotSchedule") });
  const descheduler = { every: "1h" };

  it.each([
    ["are spread by a descheduler", web, { descheduler }, 3],
    ["stay without one", web, {}, 1],
    ["stay if their budget allows no eviction", [...web, noEvictionsOf("web")], { descheduler }, 1],
  ])("%s", (_, objects, spec, zones) => {
    const rehearsal = start(objects, THREE_ZONES, spec).placedOn("a-w-0", "a-w-0", "a-w-0");
    settleDescheduler(rehearsal);
    expect(new Set(rehearsal.layout().map(({ node }) => node)).size).toBe(zones);
  });
});

describe("a shortage", () => {
  const NO_DRAINS = new Map<string, string[]>();
  const { placedOn } = start([...app("other", 2, { cpu: 4 }), ...app("web", 1, { cpu: 5 })], { a: 3 });
  const stopsWeb = {
    topologyKey: HOST,
    node: "a-w-2",
    pendingPods: 1,
    stopped: [{ workload: WEB, isRace: false }],
  };

  it("arises if the free capacity is enough, but is fragmented", () => {
    expect(shortagesOf(placedOn("a-w-0", "a-w-0", "a-w-2"), true, NO_DRAINS)).toEqual([]);
    expect(shortagesOf(placedOn("a-w-0", "a-w-1", "a-w-2"), false, NO_DRAINS)).toEqual([stopsWeb]);
  });

  it("is looked for only after the losses that are wanted", () => {
    const ofNode = (wanted: string) =>
      shortagesOf(placedOn("a-w-0", "a-w-1", "a-w-2"), false, NO_DRAINS, ({ node }) => node === wanted);
    expect([ofNode("a-w-1"), ofNode("a-w-2")]).toEqual([[], [stopsWeb]]);
  });

  it("arises if the spare node is drained during that loss", () => {
    expect(shortagesOf(placedOn("a-w-0", "a-w-0", "a-w-2"), false, new Map([["a-w-2", ["a-w-1"]]]))).toEqual([
      stopsWeb,
    ]);
  });

  it("is a race if another replacement can take the last gap", () => {
    const rehearsal = start([...app("other", 2, { cpu: 4 }), ...app("web", 1, { cpu: 4 })], {
      a: 2,
    }).placedOn("a-w-0", "a-w-1", "a-w-1");
    expect(shortagesOf(rehearsal, false, NO_DRAINS)).toEqual([
      { ...stopsWeb, node: "a-w-1", stopped: [{ workload: WEB, isRace: true }] },
    ]);
  });

  it("that stops no workload counts only if pods are counted, and is tried in every zone but on only three nodes", () => {
    const rehearsal = start(app("web", 4, { cpu: 5 }), { a: 1, b: 1, c: 1, d: 1 }).placedOn(
      "a-w-0",
      "b-w-0",
      "c-w-0",
      "d-w-0",
    );
    expect(shortagesOf(rehearsal, false, NO_DRAINS)).toEqual([]);
    expect(shortagesOf(rehearsal, true, NO_DRAINS).map(({ topologyKey }) => topologyKey)).toEqual([
      ZONE,
      ZONE,
      ZONE,
      ZONE,
      HOST,
      HOST,
      HOST,
    ]);
  });

  it("does not count a pod that is Pending without the loss", () => {
    const rehearsal = start([...app("web", 1), ...app("wide", 1, { cpu: 9 })], { a: 1, b: 1 }).placedOn(
      "a-w-0",
    );
    expect(shortagesOf(rehearsal, true, NO_DRAINS)).toEqual([]);
  });

  it("takes the drains from all actors that come with the loss", () => {
    const onlyWith = [{ kind: "centre", centre: 0 }] as const;
    const drain = (node: number) => ({ kind: "drain", nodes: [{ kind: "node", node }] }) as const;
    const model = modelWith({
      actors: [
        { onlyWith, steps: [drain(2), { kind: "wait" }, { kind: "drain", nodes: "observed" }] },
        { onlyWith, steps: [drain(4)] },
        { steps: [drain(3)] },
      ],
    });
    expect([...drainsWithLosses(model)]).toEqual([["a-web-0,a-web-1", ["b-web-0", "c-web-0"]]]);
  });
});

describe("the hard orders", () => {
  const objects = (small: number) => [...app("big", 1, { cpu: 6 }), ...app("web", small, { cpu: 1 })];
  const samplesOf = (small: number, countsPods = true) => {
    const { started, options } = start(objects(small), { a: 2, b: 2, c: 2 });
    return samplingSteps([started], { ...options, countsPods });
  };

  it("are further samples, in which the large pod can find no node", () => {
    const [steps, usual] = [samplesOf(18), samplesOf(18, false)];
    const layouts = steps.slice(usual.length).flatMap((step) => step()[0]?.clusters[0]?.layout.length ?? []);
    expect(layouts).toEqual([18, 18]);
  });

  it("are left out if counting shows that every order fits", () => {
    expect(samplesOf(11)).toHaveLength(samplesOf(11, false).length);
    expect(samplesOf(12)).toHaveLength(samplesOf(12, false).length + 2);
  });
});

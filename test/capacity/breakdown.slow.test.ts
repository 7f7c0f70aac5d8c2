/** Why a plan has this many nodes. Each node has 4 CPUs, and each pod requests one, unless stated. */
import { afterAll, describe, expect, it } from "vitest";
import { breakdownOf } from "../../src/capacity/breakdown.ts";
import { Planner } from "../../src/capacity/plan.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { withoutAnyRules } from "../../src/capacity/rules.ts";
import { setUpPlan } from "../../src/capacity/setup.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { openScenario } from "../../src/experiments/input/open-scenario.ts";
import { planReport } from "../../src/report/data/plan.ts";
import { planAnswer } from "../../src/report/plan/answer.ts";
import { Workspace } from "../app/cli/harness.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** `npm run nightly` raises this. */
const CASES = Number(process.env.SEATRIAL_CASES ?? 2);

type Pools = Parameters<typeof writeScenario>[1];

async function whyOf(pools: Pools, objects: readonly object[], options: PlanOptions = {}, spec: object = {}) {
  const file = writeScenario(workspace, pools, objects, spec);
  const plan = await findPlan(
    file,
    { simulate: false, out: `${file}-plan`, ...options },
    { workers: 0, skipsSecondPlan: true },
  );
  if (plan.kind !== "multiPool") throw new Error("expected a plan of all pools");
  const { sets = [], ...breakdown } = plan.report.breakdown ?? {};
  const steps = sets.map((set) => set.steps);
  return { ...breakdown, plan, sets, steps, sentences: planAnswer(plan).why?.sentences };
}

const requesting = (requests: object) => ({
  containers: [{ name: "main", image: "main", resources: { requests } }],
});
const ONE_ZONE = { a: [nodePool("web", 3)] };
const inThreeZones = (...pools: object[]) => ({ a: pools, b: pools, c: pools });
const DATA_POOL = nodePool("data", 1, {
  labels: { role: "data" },
  taints: [{ key: "data", effect: "NoSchedule" }],
});
const TOLERANT = { tolerations: [{ operator: "Exists" }] };
const ON_DATA = { ...TOLERANT, nodeSelector: { role: "data" } };
const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } },
      ],
    },
  },
};

describe("the steps from the requests to the plan", () => {
  it("count DaemonSets, the loss and the drain as a calculation by hand does", async () => {
    const agent = { ...workloadOf("agent", 1, {}, "DaemonSet") } as { spec: { replicas?: number } };
    delete agent.spec.replicas;
    // 24 / 4 = 6 and 24 / 3 = 8. Two of three zones hold 8 nodes if there are 12, and 9 if there are 14.
    const why = await whyOf(inThreeZones(nodePool("web", 2)), [workloadOf("web", 24), agent], {
      survive: ["anyCentre"],
      drained: 1,
    });
    expect(why.steps).toEqual([{ requests: 6, daemonSets: 2, loss: 4, drain: 2 }]);
    expect(why.sentences).toEqual([
      expect.stringMatching(/14 nodes: 6 .* 2 .* 4 .* 2 /),
      expect.stringContaining("24 cores / 4 a node = 6"),
    ]);
    expect(why.sentences).toMatchSnapshot();
    const table = planReport(why.plan).blocks.find(({ title }) => title === "Why 14 nodes")?.notes[0]?.table;
    expect(table?.rows.map((row) => row[1])).toEqual(["6", "2", "4", "2", "14"]);
  });

  it("place the very same pods for fragmentation and for rules if there are no rules", async () => {
    const file = writeScenario(workspace, ONE_ZONE, [workloadOf("web", 8)]);
    const { objects } = (await setUpPlan(await openScenario(file, {}, "first"))).cluster;
    expect(withoutAnyRules(objects, new Set()).filter((one) => !objects.includes(one))).toEqual([]);
  });

  it("name the owned nodes that a month does not need", async () => {
    const why = await whyOf(ONE_ZONE, [workloadOf("web", 4)], { growth: 0.01, months: 1 });
    expect(why.sentences?.[0]).toBe("Why 3 nodes in month 1: 1 for requests and 2 for spare owned nodes.");
  });

  it("count what is left beside large pods as fragmentation", async () => {
    const why = await whyOf(ONE_ZONE, [workloadOf("web", 8, requesting({ cpu: "2500m" }))]);
    expect(why.steps).toEqual([{ requests: 5, packing: 3 }]);
    expect(why.sentences?.[2]).toContain("gaps too small for pods of up to 2.5 cores");
  });

  it("name the large pods of each set of nodes that has fragmentation", async () => {
    const web = workloadOf("web", 8, requesting({ cpu: "2500m" }));
    const db = workloadOf("db", 3, { ...ON_DATA, ...requesting({ cpu: "2100m" }) });
    const why = await whyOf({ a: [nodePool("web", 3), DATA_POOL] }, [web, db]);
    expect(why.sentences?.[2]).toContain("2.5 cores (3 nodes of web) and 2.1 cores (1 node of data)");
  });

  it.each([
    ["anti-affinity", APART, "dearestRule"],
    [
      "a host port",
      { containers: [{ name: "a", image: "a", ports: [{ containerPort: 80, hostPort: 80 }] }] },
      "rules",
    ],
  ])("count %s as a placement rule", async (_, pod, step) => {
    const why = await whyOf(ONE_ZONE, [workloadOf("web", 4, pod)], { survive: ["anyNode"] });
    expect(why.steps).toEqual([{ requests: 1, [step]: 3, loss: 1 }]);
  });

  it("count the nodes that keep replicas apart under the loss, and those that do so in a drain", async () => {
    const db = workloadOf(
      "db",
      3,
      {
        topologySpreadConstraints: [
          {
            maxSkew: 1,
            topologyKey: "topology.kubernetes.io/zone",
            whenUnsatisfiable: "DoNotSchedule",
            labelSelector: { matchLabels: { app: "db" } },
          },
        ],
      },
      "StatefulSet",
    );
    const why = await whyOf(inThreeZones(nodePool("web", 2)), [db], { survive: ["anyCentre"], drained: 1 });
    expect(why.steps).toEqual([{ requests: 1, loss: 2, drain: 3 }]);
  });

  it("count a node selector as a placement rule", async () => {
    const pools = { a: [nodePool("web", 1)], b: [nodePool("web", 1)] };
    const inZone = (zone: string) =>
      workloadOf(zone, 1, { nodeSelector: { "topology.kubernetes.io/zone": zone } });
    const why = await whyOf(pools, [inZone("a"), inZone("b"), workloadOf("web", 1)]);
    expect(why.steps).toEqual([{ requests: 1, rules: 1 }]);
  });

  it("count the headroom, and leave a pool's minimum as the rest", async () => {
    const limits = { plan: { pools: { "a/web": { min: 7, max: 9 } } } };
    const why = await whyOf(ONE_ZONE, [workloadOf("web", 8)], { utilisation: 0.5 }, limits);
    expect(why.steps).toEqual([{ requests: 2, headroom: 2, rest: 3 }]);
    expect(why.sentences?.[0]).toContain("3 for pool limits");
  });

  it("divide each set of nodes by its own scarcest resource, also if an add-on tolerates every taint", async () => {
    const cache = workloadOf("cache", 4, { ...ON_DATA, ...requesting({ memory: "8Gi" }) });
    const addOn = workloadOf("dns", 1, TOLERANT);
    const why = await whyOf({ a: [nodePool("web", 1), DATA_POOL] }, [workloadOf("web", 10), cache, addOn]);
    expect(why.sentences?.[1]).toBe(
      "Requests: 11 cores / 4 a node = 3 web; 32 GiB of memory / 16 a node = 2 data.",
    );
  });

  it("treat tainted nodes as part of one set if other pods fill them", async () => {
    const limits = { plan: { pools: { "a/web": { min: 1, max: 1 }, "a/data": { max: 9 } } } };
    const why = await whyOf(
      { a: [nodePool("web", 1), DATA_POOL] },
      [workloadOf("web", 12, TOLERANT)],
      {},
      limits,
    );
    expect(why.sets).toMatchObject([{ pools: ["a/data", "a/web"], steps: { requests: 3 } }]);
  });

  it("subtract the nodes that the plan does not size", async () => {
    const limits = { plan: { pools: { "a/web": { max: 9 } } } };
    const why = await whyOf(
      { a: [nodePool("web", 1), nodePool("old", 2)] },
      [workloadOf("web", 20)],
      {},
      limits,
    );
    expect(why.sentences?.[1]).toBe("Requests: (20 cores - 8 on other nodes) / 4 a node = 3.");
  });

  it("describe the peak month of a plan by month", async () => {
    const why = await whyOf(ONE_ZONE, [workloadOf("web", 8)], { growth: 1, months: 2, survive: ["anyNode"] });
    expect(why).toMatchObject({ month: 2, steps: [{ requests: 8, loss: 1 }] });
    expect(why.sentences?.[0]).toContain("9 nodes in month 2");
  });

  it("come from sums alone in a large cluster", async () => {
    const pools = { a: [nodePool("web", 20, { allocatable: { cpu: "100", memory: "16Gi" } })] };
    const why = await whyOf(pools, [workloadOf("web", 2_000)], { utilisation: 0.8 });
    expect(why).toMatchObject({ isBySums: true, steps: [{ requests: 20, headroom: 5 }] });
  });

  it("are whole, never negative, and add up to the plan, for generated clusters", async () => {
    for (let seed = 1; seed <= CASES; seed++) {
      const random = new RandomStreams(String(seed)).stream("breakdown");
      const pick = <T>(...values: T[]): T => values[random.below(values.length)] as T;
      const big = nodePool("big", 1, { allocatable: { cpu: "7", memory: "12Gi" }, price: 1.6 });
      const objects = ["web", "api", "db"].map((name) =>
        workloadOf(
          name,
          1 + random.below(5),
          {
            ...requesting({ cpu: `${500 * (1 + random.below(6))}m`, memory: `${1 + random.below(8)}Gi` }),
            ...pick<object>({}, {}, TOLERANT, ON_DATA, name === "web" ? APART : {}),
          },
          pick("Deployment", "Deployment", "StatefulSet"),
        ),
      );
      const pools = [nodePool("web", 2, { price: 1 }), { ...DATA_POOL, price: 1 }, ...pick([], [big])];
      const options: PlanOptions = {
        survive: pick([], ["anyNode"], ["anyCentre"]),
        drained: random.below(2),
        ...pick({}, { utilisation: 0.7 }),
      };
      const file = writeScenario(workspace, { a: pools, b: pools }, objects);
      const setup = await setUpPlan(await openScenario(file, options, "first"));
      const planner = new Planner(setup.cluster, setup.task);
      // A search would take most of the time, so the nodes are added at random until they are enough.
      const counts = { ...setup.task.now };
      while (!planner.fits(counts)) {
        const { name } = pick(...setup.pools);
        counts[name] = (counts[name] ?? 0) + 1;
      }
      const sets = breakdownOf(planner, setup.pools, counts)?.sets ?? [];
      const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
      const steps = sets.flatMap((set) => Object.values(set.steps));
      expect(
        steps.every((nodes) => Number.isInteger(nodes) && nodes > 0),
        `seed ${seed}`,
      ).toBe(true);
      expect(sum(steps), `seed ${seed}`).toBe(sum(Object.values(counts)));
      for (const { division, steps: own } of sets)
        expect(own.requests ?? 0, `seed ${seed}`).toBe(
          division ? Math.ceil(division.requested / division.perNode - 1e-9) : 0,
        );
    }
  });
});

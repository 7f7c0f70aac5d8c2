/** The search for the cheapest design, against the simulation of every design and against known results. */
import { join } from "node:path";

import seedrandom from "seedrandom";
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { plannedDesign } from "../../../src/capacity/designs/planned-design.ts";
import type { RatedDesign } from "../../../src/capacity/designs/search.ts";
import { LAST_STAGE } from "../../../src/capacity/designs/trial-runner.ts";
import { pricePerHour } from "../../../src/cluster/model/prices.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { writeLatencyOf } from "../../../src/report/designs/figures.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { CITY, type Company, REMOTE_MS, rpo, rto, searchOf, TIMES } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** `SEATRIAL_DESIGNS=10` tries more companies, as `npm run nightly` does. */
const SEEDS = Array.from({ length: Number(process.env.SEATRIAL_DESIGNS ?? 1) }, (_, index) => index + 1);
/** The later stages repeat the losses of centres and sites, and add those of single machines. */
const LAST = process.env.SEATRIAL_DESIGNS === undefined ? "sites" : LAST_STAGE;

function generated(seed: number): Company {
  const random = seedrandom(`designs-${seed}`);
  const pick = <Value>(...values: Value[]): Value => values[Math.floor(random() * values.length)] as Value;
  const standby = pick("backups", "coldStandby", "warmStandby", "hotStandby", "clusterPerCentre");
  return {
    pods: pick(2, 5, 7),
    replicas: pick(1, 2, 3),
    objectives: [
      ...pick([rto(pick("10m", "1h"), "anyCentre")], [rto("10m", "anyNode")], []),
      ...pick([rto(pick("30m", "3h"), CITY)], [rto("3h", CITY)], []),
      rpo(pick("0s", "1m", "2h"), pick<unknown>(CITY, [CITY, "anyCentre"])),
    ],
    layouts: {
      only: [pick("homeOnly", "witness"), "stretched", standby],
      etcd: [
        { a: 2, b: 1 },
        { a: 1, b: 1, far: 1 },
      ],
      times: { ...TIMES, ...pick({}, { addNodes: "30m" }) },
    },
  };
}

describe("the cheapest design", () => {
  it.each(SEEDS)(
    "is that of an exhaustive search, rises with stricter bounds and passes run (seed %i)",
    {
      timeout: 600_000,
    },
    async (seed) => {
      const { basis, goal, search, runner } = await searchOf(workspace, generated(seed));
      const { best, all } = await search.cheapest(goal.objectives, LAST);
      const prunedRuns = runner.runs;

      // Another search, so that nothing is shared with the first.
      const reference = await searchOf(workspace, generated(seed));
      const simulated: RatedDesign[] = [];
      for (const design of reference.search.designs)
        simulated.push(await reference.search.simulated(design, goal.objectives, LAST));
      const [expected] = simulated
        .filter(({ result }) => result === "passes")
        .sort((a, b) => a.price - b.price);
      expect([best && all.indexOf(best), best?.price, best?.nodes]).toEqual([
        expected && simulated.indexOf(expected),
        expected?.price,
        expected?.nodes,
      ]);
      expect(reference.runner.runs).toBeGreaterThan(prunedRuns);
      for (const [index, { result, price }] of all.entries()) {
        if (result === "fails") expect(simulated[index]?.result, `design ${index}`).toBe("fails");
        else if (simulated[index]?.result === "passes")
          expect(simulated[index].price, `design ${index}`).toBeGreaterThanOrEqual(price);
      }

      for (const [index, objective] of goal.objectives.entries()) {
        const prices: number[] = [];
        for (const atMost of [1e5, 3_000, 600, 10, 0])
          prices.push(
            (await reference.search.cheapest(goal.objectives.with(index, { ...objective, atMost }), LAST))
              .best?.price ?? Infinity,
          );
        expect(prices, objective.metric).toEqual(prices.toSorted((a, b) => a - b || 0));
      }

      // The cheapest design of each layout is confirmed, since only few layouts ever win.
      const passed = simulated.filter(({ result }) => result === "passes").sort((a, b) => a.price - b.price);
      const confirmed = new Set<string>();
      for (const { design } of passed) {
        if (confirmed.has(design.layout)) continue;
        const { result, nodes, price } = await reference.search.simulated(
          design,
          goal.objectives,
          LAST_STAGE,
        );
        if (result !== "passes") continue;
        confirmed.add(design.layout);
        const scenario = scenarioOf(design, present(nodes, "it has passed"), reference.basis, goal);
        const planned = await plannedDesign(scenario, basis, goal, workspace.folder);
        const file = workspace.write("planned.yaml", planned.text);
        const command = planned.commandInFolder.split(" ").slice(1);
        const { code, stdout } = await workspace.inFolder(...command, "--no-challenge", "--out", "run");
        expect(code, `${design.layout}: ${stdout}`).toBe(0);
        expect(
          pricePerHour(
            present(loadScenario(join(workspace.folder, file), fileSource()).compiled, "it is valid").model,
          ),
        ).toBeCloseTo(price, 9);
      }
      expect(confirmed.size > 0).toBe(best !== undefined);
    },
  );
});

describe("known results", () => {
  it("keeps no etcd quorum in two centres through the loss of either, with a majority or with equal halves", async () => {
    // Today, a has two members and b has one.
    const etcd = [{ a: 2, b: 2 }];
    const company = { hasRemote: false, layouts: { only: ["homeOnly"], etcd } };
    const { search, goal } = await searchOf(workspace, company, { survive: ["anyCentre"] });
    expect(search.designs).toHaveLength(1 + etcd.length);
    expect((await search.cheapest(goal.objectives, "sites")).best).toBeUndefined();
    for (const design of search.designs) {
      const { misses } = await search.simulated(design, goal.objectives, "sites");
      const { a = 2, b = 1 } = design.etcd ?? {};
      const lost = misses.flatMap((miss) =>
        miss.kind === "outage" && miss.outage.of === "etcd" ? miss.failure : [],
      );
      expect(lost).toEqual([...(a >= b ? ["centre a lost"] : []), ...(b >= a ? ["centre b lost"] : [])]);
    }
    const third = await searchOf(
      workspace,
      { layouts: { only: ["homeOnly", "witness"] } },
      { survive: ["anyCentre"] },
    );
    expect((await third.search.cheapest([], "sites")).best?.design).toMatchObject({
      layout: "witness",
      etcd: { a: 1, b: 1, far: 1 },
    });
  });

  it("makes every write wait for a round trip to a standby cluster if the city may lose none", async () => {
    const layouts = { only: ["hotStandby"], etcd: [{ a: 1, b: 1, far: 1 }] };
    const { search, goal } = await searchOf(workspace, { objectives: [rpo("0s", CITY)], layouts });
    const all: RatedDesign[] = [];
    for (const design of search.designs) all.push(await search.simulated(design, goal.objectives, "sites"));
    const passed = all.filter(({ result }) => result === "passes");
    expect(new Set(passed.map(({ design }) => design.layout))).toEqual(new Set(layouts.only));
    for (const one of passed) expect(writeLatencyOf(one)).toBeGreaterThanOrEqual(2 * REMOTE_MS - 1e-6);
    expect(all.some((one) => (writeLatencyOf(one) ?? Infinity) < 2 * REMOTE_MS)).toBe(true);
  });

  it.each([
    ["only the data", [rpo("1d", CITY)], "homeOnly"],
    ["a recovery within a day", [rpo("1d", CITY), rto("1d", CITY)], "backups"],
    ["an RPO of a minute", [rpo("1m", CITY), rto("1d", CITY)], "stretched"],
  ])("chooses backups only if they are enough for the objectives: %s", async (_, objectives, layout) => {
    const { search, goal } = await searchOf(workspace, {
      objectives,
      layouts: { times: { ...TIMES, addNodes: "1h" } },
    });
    expect((await search.cheapest(goal.objectives, "sites")).best?.design.layout).toBe(layout);
  });
});

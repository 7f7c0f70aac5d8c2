/** Tests how a design is sized, and how it grows after a hand-made trial. Its 16 pods fill four nodes. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { Sizer } from "../../../src/capacity/designs/sizes.ts";
import type { DesignTrial } from "../../../src/capacity/designs/trial.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { type Partly, partly } from "../../hand-made.ts";
import { CITY, PG, PORTAL, rto, searchOf, workload } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const { basis, goal, search } = await searchOf(workspace, {
  pods: 14,
  objectives: [rto("2h", [CITY])],
  layouts: { times: { decide: "5m", addNodes: "10m" } },
});
const sizer = new Sizer(basis, async () => true);
const HALF = { ...goal, capacity: 0.5 };

function stretched(addsNodes: boolean) {
  return present(
    search.designs.find((one) => one.layout === "stretched" && one.addsNodes === addsNodes),
    "the search has this design",
  );
}

describe("a stretched cluster", () => {
  it.each([
    [1, 4],
    [0.5, 2],
    [0.7, 2],
  ])("starts a capacity of %d with %d remote nodes, standing or added", async (capacity, count) => {
    expect(await sizer.nodes(stretched(false), { ...goal, capacity })).toMatchObject({
      standing: { "far/app": count },
    });
    const nodes = await sizer.nodes(stretched(true), { ...goal, capacity });
    expect("added" in nodes && (nodes.standing["far/app"] ?? 0) + (nodes.added["far/app"] ?? 0)).toBe(count);
  });

  const nodes = { standing: { "a/app": 2, "b/app": 2, "far/app": 2 }, added: {} };
  const cityLost = {
    failure: { name: "site city lost" },
    losesHome: true,
    lostCentres: ["a", "b"],
    carried: 0.4,
    findings: { left: [] },
  };
  const pending = (...counts: number[]) => ({
    outcome: { capacity: { workloads: counts.map((pendingPods) => ({ pendingPods })) } },
  });

  it.each<[string, Partly<DesignTrial>, number | undefined]>([
    ["a tenth more than its goal", pending(1, 0), 0.6],
    ["a tenth more than it carried", { carried: 0.634 }, 0.73],
    ["at most the whole load", { carried: 0.95 }, 1],
    ["the whole load if workloads compete for its nodes", pending(1, 1), 1],
    ["nothing more if the home site is up", { losesHome: false }, undefined],
  ])("that is overloaded is sized for %s", async (_, trial, capacity) => {
    expect(
      (await sizer.raised(stretched(false), HALF, nodes, partly({ ...cityLost, ...trial }), 0))?.capacity,
    ).toBe(capacity);
  });

  it("cannot grow beyond the whole load", async () => {
    expect(
      await sizer.raised(stretched(false), HALF, { ...nodes, capacity: 1 }, partly(cityLost), 0),
    ).toBeUndefined();
  });

  it("gets another remote node for a Pending pod, which its runbook adds if it has one", async () => {
    const trial = partly<DesignTrial>({
      ...cityLost,
      findings: { left: [{ pod: "shop/portal-1", message: "" }], workloads: ["shop/portal"] },
    });
    expect(await sizer.raised(stretched(false), HALF, nodes, trial, 0)).toEqual({
      standing: { ...nodes.standing, "far/app": 3 },
      added: {},
    });
    expect(
      await sizer.raised(stretched(true), HALF, { ...nodes, added: { "far/app": 1 } }, trial, 0),
    ).toEqual({ ...nodes, added: { "far/app": 2 } });
  });
});

describe("today's design with a large pod that fits only if it is replaced first", () => {
  /** The three nodes of one centre have 12 cores for 11, but eight small pods leave at most 2 on each. */
  async function unluckyWith(spec: object) {
    const company = await searchOf(workspace, {
      pods: 6,
      objects: [workload("Deployment", "big", 1, 3)],
      objectives: [rto("30m", "anyCentre")],
      spec,
    });
    const nodes = { standing: { "a/app": 3, "b/app": 3, "far/app": 0 }, added: {} };
    return new Sizer(company.basis, async () => true).unluckyToday(company.goal, nodes);
  }

  it("is rejected", async () => {
    expect((await unluckyWith({}))?.left).toMatchObject([{ pod: expect.stringContaining("shop/big") }]);
  });

  it.each([{ capacity: "80%" }, { except: [{ of: PG, harms: ["data"] }, { of: "deployment/shop/big" }] }])(
    "is left to the trials with the requirements %j",
    async (requirements) => {
      expect(
        await unluckyWith({ requirements: { recoverFrom: ["anyCentre"], ...requirements } }),
      ).toBeUndefined();
    },
  );

  it("is left to the trials if a runbook changes the replicas", async () => {
    const when = { unreachable: { location: "a", for: "1m" } };
    const actors = [{ name: "shed-load", when, after: "1m", do: [{ scale: { of: PORTAL, replicas: 2 } }] }];
    expect(await unluckyWith({ actors })).toBeUndefined();
  });
});

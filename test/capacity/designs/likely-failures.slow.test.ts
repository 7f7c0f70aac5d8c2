/** The search that tries likely failures first, against one that suspects none and so runs every stage in full. */
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { type DesignPlan, findDesign } from "../../../src/capacity/designs/plan-designs.ts";
import { DesignRejections } from "../../../src/capacity/designs/rejections.ts";
import { designAnswer } from "../../../src/report/designs/answer.ts";
import { designRow } from "../../../src/report/designs/csv-files.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { type Company, rpo, rto, scenarioOfCompany, TIMES } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const SHOP: Company = {
  objectives: [rto("5m", "anyCentre"), rpo("0s", "anyCentre")],
  layouts: {
    only: ["homeOnly", "stretched"],
    etcd: [
      { a: 2, b: 1 },
      { a: 1, b: 1, far: 1 },
    ],
    times: TIMES,
  },
};

/** `alone` counts the batches of one run, which leave a second worker idle. */
async function searched(company: Company) {
  const file = join(workspace.folder, workspace.write("shop.yaml", scenarioOfCompany(company)));
  const counts = { runs: 0, untilAnswer: 0, alone: 0 };
  const plan = await findDesign(
    file,
    { replications: 1, challenge: false, out: join(workspace.folder, "out") },
    {
      workers: 0,
      onSimulating:
        () =>
        ({ total }) => {
          counts.runs++;
          if (total === 1) counts.alone++;
        },
      onChosen: () => {
        counts.untilAnswer = counts.runs;
      },
    },
  );
  return { plan, counts };
}

function resultsOf(plan: DesignPlan) {
  return {
    answer: designAnswer(plan),
    planned: plan.planned?.text,
    shown: plan.shown.map(({ assessment }) => designRow(assessment, plan)),
    designs: plan.designs.map(({ result, price, nodes, stage }) => ({ result, price, nodes, stage })),
  };
}

it("finds an answer with the same verdicts, prices and tables in fewer runs", async () => {
  const { plan, counts } = await searched(SHOP);
  const suspect = vi.spyOn(DesignRejections.prototype, "suspect").mockReturnValue(undefined);
  const plain = await searched(SHOP).finally(() => suspect.mockRestore());
  expect(resultsOf(plan)).toEqual(resultsOf(plain.plan));
  expect(counts.runs).toBeLessThan(plain.counts.runs);
  expect(counts).toEqual({ runs: 55, untilAnswer: 27, alone: 3 });
  const slowest = (one: DesignPlan) => one.designs.map((design) => designRow(design, one).centreLostSeconds);
  const measured = slowest(plain.plan);
  expect(slowest(plan).map((seconds, index) => seconds ?? measured[index])).toEqual(measured);
});

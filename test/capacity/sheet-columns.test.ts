/** The columns of a price list and of a forecast that have names of the user's choice. */

import { afterAll, describe, expect, it } from "vitest";
import { generalColumn } from "../../src/capacity/months/forecast-columns.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import { Workspace } from "../app/cli/harness.ts";
import { workloadOf, writeScenario } from "../small-scenario.ts";
import { refusalOf } from "./refusal.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function offerOf(header: string, cells: string, commitment: object = {}) {
  const topology = {
    prices: workspace.write("prices.csv", `API Name,${header}\nm6i.xlarge,${cells}\n`),
    procurement: { commitment: { column: header.split(",")[1], ...commitment } },
    sites: [
      {
        name: "eu",
        centres: [{ name: "a", nodePools: [{ name: "web", count: 1, instanceType: "m6i.xlarge" }] }],
      },
    ],
  };
  const file = writeScenario(workspace, {}, [workloadOf("web", 2)], { topology });
  const forecast = `${workspace.folder}/${workspace.write("forecast.csv", "Month,Orders\n0,5\n1,6\n")}`;
  const plan = await findPlan(file, { simulate: false, out: `${file}-plan`, forecast }, { workers: 0 });
  return plan.kind === "multiPool" && plan.report.byMonth?.procurement["a/web"];
}

describe("a column of committed prices", () => {
  it.each([
    ["On Demand,Linux Reserved cost", "$0.20 hourly,$0.15 hourly", 12],
    ["Linux On Demand cost,Linux Reserved cost", "$146 monthly,$109.50 monthly", 12],
    ["Monthly price,Reserved 3 years", "146,109.5", 36],
    ["price,36 months CUD per month", "0.2,109.5", 36],
    ["price,committed_1y", "0.2,0.15", 12],
  ])("gives the discount and the term for %s", async (header, cells, termMonths) => {
    expect(await offerOf(header, cells)).toMatchObject({
      commitment: { discount: expect.closeTo(0.25), termMonths },
    });
  });

  it.each([
    ["price,reserved", "0.2,0.3", {}, "0.3"],
    ["price,reserved", "0.2,15%", {}, "commitment.discount"],
    ["price,reserved", "$0.2,€0.1", {}, "€"],
    ["Monthly price,reserved", "146,0.15", {}, "period"],
    ["price,reserved 3yr", "0.2,0.1", { term: "1y" }, "36 months"],
    ["price,reserved", "0.2,0.1", { column: "reservd" }, 'found "reserved"'],
    ["price,reserved", "0.2,0.1", { discount: "5%" }, "commitment"],
  ])("is refused for %s: %s with %j", async (header, cells, commitment, value) => {
    const message = await refusalOf(offerOf(header, cells, commitment));
    expect(message).toContain(value);
    expect(message).toMatchSnapshot();
  });
});

describe("a forecast's column", () => {
  const known = new Set(["shop", "shop/web"]);

  it.each(["orders", "requests/s", "orders,shop/web"])("is the load of all workloads in %s", (header) => {
    expect(generalColumn(header.split(","), known)).toBe(header.split(",")[0]);
  });

  it.each(["shop", "shpo", "web", "shop/api", "growth", "orders,users", "shop,bank"])(
    "is not in %s",
    (header) => {
      expect(generalColumn(header.split(","), known)).toBeUndefined();
    },
  );
});

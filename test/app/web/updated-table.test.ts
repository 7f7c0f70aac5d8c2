import { describe, expect, it } from "vitest";
import { HOME } from "../../../src/app/web/page/address.ts";
import { withUpdatedTables } from "../../../src/app/web/page/updated-table.ts";
import { openedSheet } from "../../../src/app/web/services/open-sheet.ts";

const HEADER = "name,replicas,cpu,memory";
const OLD = [`${HEADER},Profile,Local RTO (min),Pool`, "web,2,1,1Gi,,5,front", "db,3,2,8Gi,patroni,,"];

function updated(lines: readonly string[]) {
  const sources = (rows: readonly string[]) => {
    const file = { path: "t.csv", text: `${rows.join("\n")}\n` };
    return { files: [file], sheets: [openedSheet(file)] };
  };
  const state = { address: HOME, typed: {}, losses: [] };
  const { typed, losses } = withUpdatedTables(state, sources(OLD), sources(lines));
  return { lines: typed.sources?.[0]?.text.trimEnd().split("\n"), losses };
}

describe("an updated table", () => {
  it("keeps the products and objectives of its rows if it has no column for them", () => {
    const { lines, losses } = updated([HEADER, "db,3,2,8Gi", "mail,1,1,1Gi", "web,2,1,1Gi"]);
    expect(lines).toEqual([
      `${HEADER},Profile,Local RTO (min)`,
      "db,3,2,8Gi,patroni,",
      "mail,1,1,1Gi,,",
      "web,2,1,1Gi,,5",
    ]);
    expect(losses).toEqual([expect.stringMatching(/^web, Node pool: front/)]);
  });

  it("wins in a column that it has, also with an empty cell", () => {
    const table = [`${HEADER},Local RTO,Pool`, "web,2,1,1Gi,,front"];
    const { lines, losses } = updated(table);
    expect(lines).toEqual(table);
    expect(losses).toEqual([
      expect.stringMatching(/^web, Local RTO: 5/),
      expect.stringMatching(/db.*patroni/),
    ]);
  });
});

import { expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { rowsWithData } from "../../../src/scenario/init/study/stores.ts";
import { unappliedLocations } from "../../../src/scenario/init/study/unapplied-locations.ts";
import { withReadCells } from "../../../src/scenario/init/table/read-cells.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";
import { openTables } from "../../../src/scenario/init/table/table-files.ts";

const SITES = [
  { name: "city", centres: ["a", "dc2"] },
  { name: "remote", centres: ["dc3"] },
];
const HEADER = "Service,Replicas,CPU,Memory";

function studyOf(text: string) {
  const problems = new Problems();
  const from = withTexts(NO_FILES, "", [{ path: "t.csv", text }]);
  const table = readTables(openTables(["t.csv"], from, {}, problems), [], problems, SITES);
  expect(problems.hasErrors).toBe(false);
  return {
    rows: table.map(({ key, replicas, millicores, profile, centres }) => [
      key,
      replicas,
      millicores,
      profile,
      centres,
    ]),
    assumptions: [...unappliedLocations(table, SITES), ...rowsWithData(table)],
  };
}

it.each([
  ["an unused column", `${HEADER},Password\nweb,2,1,1Gi,s3cret\n`, `${HEADER}\nweb,2,1,1Gi\n`, 0],
  [
    "an address that names a store",
    `${HEADER},Connection\nweb,2,1,1Gi,postgres://app:s3cret@db/shop\n`,
    `${HEADER}\nweb,2,1,1Gi\n`,
    0,
  ],
  [
    "a login that names a store",
    `${HEADER},Login\nweb,2,1,1Gi,postgres / s3cret\n`,
    `${HEADER}\nweb,2,1,1Gi\n`,
    0,
  ],
  ["a title and a note", `By s3cret\n${HEADER}\nweb,2,1,1Gi\nNote: s3cret\n`, `${HEADER}\nweb,2,1,1Gi\n`, 0],
  [
    "another environment",
    `${HEADER},Env\nweb,2,1,1Gi,prod\nweb,1,1,1Gi,test\ns3cret,1,1,1Gi,test\n`,
    `${HEADER},Env\nweb,2,1,1Gi,prod\n`,
    0,
  ],
  [
    "the other words of a location",
    `${HEADER},Remarks\nweb,2,1,1Gi,only in centre A; s3cret\napi,2,1,1Gi,s3cret\n`,
    `${HEADER},Remarks\nweb,2,1,1Gi,only in centre a\napi,2,1,1Gi,\n`,
    1,
  ],
  [
    "the other words of a store",
    `${HEADER},Description\nledger,1,1,1Gi,Main database (Oracle); s3cret\n`,
    `${HEADER},Description\nledger,1,1,1Gi,database\n`,
    1,
  ],
  [
    "a column beside marks for centres",
    `${HEADER},dc2,dc3,Login\nweb,2,1,1Gi,x,,s3cret\n`,
    `${HEADER},dc2,dc3\nweb,2,1,1Gi,x,\n`,
    1,
  ],
  [
    "a text among durations",
    "Service;Replicas;CPU;Memory;Hersteltijd\nweb;2;0,5;1Gi;15 min\napi;2;1;1Gi;s3cret\n",
    "Service;Replicas;CPU;Memory;Hersteltijd\nweb;2;0,5;1Gi;15 min\napi;2;1;1Gi;\n",
    0,
  ],
])("a saved table lacks %s, and gives the same study", (_, text, expected, assumptionCount) => {
  expect(withReadCells({ path: "t.csv", text }, SITES)?.text).toBe(expected);
  const study = studyOf(text);
  expect(studyOf(expected)).toEqual(study);
  expect(study.assumptions).toHaveLength(assumptionCount);
  expect(JSON.stringify(study)).not.toContain("s3cret");
});

it("a table of which everything is read keeps its text", () => {
  const table = { path: "t.csv", text: `\uFEFF${HEADER}\r\n"web", 2,1,1Gi\r\n\r\n` };
  expect(withReadCells(table, SITES)).toBe(table);
});

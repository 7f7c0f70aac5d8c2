import { describe, expect, it } from "vitest";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";
import { unusedDurationColumns } from "../../../src/scenario/init/table/unused-durations.ts";
import { studyOf, THREE_CENTRES } from "./generated-study.ts";

const tableOf = (header: string, web: string, ledger: string) =>
  `name,replicas,cpu,memory,${header}\nweb,2,1,1Gi,${web}\nledger,2,1,1Gi,${ledger}`;
const read = (text: string) => readTables([{ path: "t.csv", text }], [], new Problems());

describe("A stateless row", () => {
  it.each([
    ["Stateful", "no", "yes", true],
    ["Kind", "Deployment", "StatefulSet", true],
    ["Type", "Java", "StatefulSet", true],
    ["PVC", "", "20Gi", true],
    ["Storage (GB)", "0", "500", true],
    ["Description", "Keeps its orders in PostgreSQL", "Main database (Oracle)", true],
    ["Description", "Shop; PostgreSQL has its data", "PostgreSQL 16 with a standby", true],
    ["Description", "Java service and MySQL", "Database migration tool", false],
    ["Description,calls", ",", "MySQL reports,web", false],
    ["Disk (GB)", "40", "80", false],
    ["Ephemeral storage", "", "2Gi", false],
    ["Stateful,profile", "no,", "yes,stateless", false],
  ])("has a sign of data or not under %s with %s and %s", (header, web, ledger, hasSign) => {
    const signs = read(tableOf(header, web, ledger)).map(({ dataSign }) => dataSign !== undefined);
    expect(signs).toEqual([false, hasSign]);
  });

  it("prevents a PASS if it has one", () => {
    const { spec, warnings } = studyOf(THREE_CENTRES, tableOf("Stateful", "no", "yes"));
    const text = expect.stringContaining('"yes" of ledger');
    expect(spec.assumptions).toContainEqual(expect.objectContaining({ text, unexplained: true }));
    expect(warnings).toContainEqual(text);
  });
});

it("does not take a column of sizes for durations because of its zeros", () => {
  const rows = read(tableOf("Storage (GB)", "0", "500")).map(({ cells }) => cells);
  expect(unusedDurationColumns(rows)).toEqual([]);
});

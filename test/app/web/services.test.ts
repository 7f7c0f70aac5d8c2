/** The step "Services" without a browser: its editor talks to the engine's code directly. */

import { describe, expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { savedBytes } from "../../../src/app/web/saved-bytes.ts";
import { answerServices } from "../../../src/app/web/services/answer.ts";
import { ServicesEditor } from "../../../src/app/web/services/editor.ts";
import { COLUMN_ORDER, withColumn, withMeaning, withUnit } from "../../../src/app/web/services/headers.ts";
import { products } from "../../../src/app/web/services/products.ts";
import { type Sheet, withFittedRow, withoutRows, withRows } from "../../../src/app/web/services/sheet.ts";
import { tableReadings } from "../../../src/app/web/table-readings.ts";
import { present } from "../../../src/base/assert.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../src/kube/read/texts.ts";
import { readSource } from "../../../src/scenario/init/source.ts";
import type { ColumnName } from "../../../src/scenario/init/table/columns.ts";
import { workloadOf } from "../../small-scenario.ts";

const HEADER = "name,replicas,cpu,memory";

/** Each edit ends with the check that the step shows what `init` reads from the files. */
async function opened(...inputs: readonly (string | TextFile)[]) {
  const files = inputs.map((input) => (typeof input === "string" ? { path: "t.csv", text: input } : input));
  const editor = new ServicesEditor(
    files,
    async (request) => answerServices(request),
    () => {},
    () => {},
  );
  const sheet = (): Sheet => present(editor.sheets[0], "the step has a table");
  const idOf = (row: number): number => present(sheet().rows[row], "the table has the row").id;
  const settled = async (): Promise<void> => {
    await editor.review();
    if (!editor.isEmpty) expectSameAsInit(editor);
  };
  const reviewOf = (row: number) => editor.rowReviews.get(sheet().path)?.get(idOf(row));
  await settled();
  return {
    editor,
    sheet,
    idOf,
    reviewOf,
    text: () => editor.files().find(({ path }) => path === sheet().path)?.text,
    notes: (row: number) =>
      reviewOf(row)?.notes.map(({ severity, column = "row" }) => `${severity} ${column}`),
    type(row: number, column: ColumnName, text: string) {
      editor.setCell(
        { path: sheet().path, id: idOf(row), column, index: sheet().columns.indexOf(column) },
        text,
      );
      return settled();
    },
    edit(change: (old: Sheet) => Sheet, removed?: string) {
      editor.edit(sheet().path, change, removed);
      return settled();
    },
  };
}

function initOf(files: readonly TextFile[]) {
  const request = { paths: files.map(({ path }) => path), name: "test", out: "out" };
  return readSource(request, withTexts(NO_FILES, "", files), () => {});
}

function tableOf(files: readonly TextFile[]) {
  const source = initOf(files);
  return "errors" in source ? undefined : (source.table ?? []);
}

function expectSameAsInit(editor: ServicesEditor): void {
  const shown = [...editor.rowReviews.values()].flatMap((rows) =>
    [...rows.values()].flatMap(({ service }) => service ?? []),
  );
  const read = tableOf(editor.files())?.map(({ key, profile }) => [key, profile || "stateless"]);
  expect(editor.errorCount > 0 ? undefined : shown.map(({ key, product }) => [key, product])).toEqual(read);
}

describe("a table as it was opened", () => {
  it.each([
    [
      "quotes, spaces and mixed line ends",
      `Title\r\n\r\n"name" ; replicas;cpu;memory;x\nweb; 2;"0,5";1Gi;=A1\r\n\r\n`,
    ],
    ["a header of two rows", `${HEADER},HA,DR\n,,,,RTO,RTO\nweb,2,1,1Gi,1m,1h`],
    ["a cell of two lines", `${HEADER},calls\nweb,2,1,1Gi,"a\nb"\na,1,1,1Gi,\nb,1,1,1Gi,\n`],
    ["a fence", `\`\`\`\n${HEADER}\nweb,2,1,1Gi\n\`\`\`\n`],
  ])("keeps its text with %s, and can be edited", async (_, text) => {
    const table = await opened(text);
    await table.edit((sheet) => withRows(sheet, 1));
    expect(table.text()).toBe(text);
    await table.type(0, "replicas", "7");
    expect(tableOf(table.editor.files())?.[0]).toMatchObject({ name: "web", replicas: 7 });
  });

  it("has all its problems beside their cells, also those that several rows share", async () => {
    const rows = [
      "a,x,1,4,nobody,Gold",
      "b,0-3,1,1Gi,,Gold",
      "c,0-3,1,1Gi,,2-4h",
      "c,1,1,1Gi,,",
      "d,1",
      "Total,9,,,,",
    ];
    const { notes, reviewOf } = await opened([`${HEADER},calls,RTO`, ...rows].join("\n"));
    expect(rows.map((_, row) => notes(row))).toEqual([
      ["error replicas", "error memory", "error calls", "warning rto"],
      ["warning replicas", "warning rto"],
      ["warning replicas", "warning rto"],
      ["error name"],
      ["error row"],
      ["info row"],
    ]);
    expect([3, 4, 5].map((row) => reviewOf(row)?.use)).toEqual(["service", "malformed", "leftOut"]);
    expect(JSON.stringify(reviewOf(3)?.notes)).not.toContain("line");
  });

  it("shows the readings that are not obvious", async () => {
    const { reviewOf } = await opened(
      "name;pods;CPU (m);RAM (GB);RTO;RPO\nweb;2-4;250;4;Tier 1 (15 min);5 min",
    );
    expect(reviewOf(0)?.service?.readings).toEqual({
      replicas: "autoscaled",
      cpu: "250m",
      memory: "4Gi",
      rto: "15m",
    });
  });

  it("reads production, and marks the rows of the other environments", async () => {
    const { reviewOf, editor, sheet } = await opened(`env,${HEADER}\ntest,web,1,1,1Gi\nprod,web,3,1,1Gi`);
    expect([reviewOf(0)?.use, reviewOf(1)?.use]).toEqual(["otherEnvironment", "service"]);
    expect(sheet().columns[0]).toBe("environment");
    expect(editor.reviewOf("t.csv")?.environments).toEqual(["test", "prod"]);
  });

  it.each([
    ["a,1,1,1Gi,b\nb,1,1,1Gi,a", "calls"],
    ["a,1,1,1Gi,a", "calls"],
    ["a,0,1,1Gi,", "replicas"],
    ["a,1,1,1Gi,b\nb,1,1,1Gi,a:50%", undefined],
  ])("has the error that only the study would find in %j", (rows, column) => {
    const { reviews } = answerServices({
      kind: "services",
      files: [{ path: "t.csv", text: `${HEADER},calls\n${rows}` }],
    });
    expect(reviews[0]?.rows[0]?.notes.find(({ severity }) => severity === "error")?.column).toBe(column);
  });
});

describe("the product of a row", () => {
  it("is a guess until the user confirms it", async () => {
    const table = await opened(
      `${HEADER},calls\nweb,2,1,1Gi,postgres ledger\npostgres,3,1,1Gi,\nledger,3,1,1Gi,\n`,
    );
    const guesses = () => [0, 1, 2].map((row) => table.reviewOf(row)?.service?.isGuess);
    expect(guesses()).toEqual([false, true, true]);
    await table.type(1, "profile", "patroni");
    await table.type(2, "profile", "stateless");
    expect(guesses()).toEqual([false, false, false]);
  });

  it.each(["Profile", "Technology", "Tipo"])(
    "can be each of the list under the header %s",
    async (header) => {
      const list = products();
      const rows = list.map(({ profile }) => `${profile},3,1,1Gi,Oracle`);
      const table = await opened([`${HEADER},${header}`, ...rows].join("\n"));
      const { editor, idOf } = table;
      for (const [row, { profile }] of list.entries())
        editor.setCell({ path: "t.csv", id: idOf(row), column: "profile", index: 4 }, profile);
      await table.edit((sheet) => sheet);
      expect(list.map((_, row) => table.reviewOf(row)?.service)).toMatchObject(
        list.map(({ profile }) => ({ product: profile, isGuess: false })),
      );
    },
  );
});

describe("an edit", () => {
  it.each(COLUMN_ORDER)("may put any text into the column %s", async (column) => {
    const step = await opened(`${HEADER}\nweb,2,1,1Gi\n`);
    for (const text of ["a lot", "1e999", "-1", "2C4G"]) {
      await step.type(0, column, text);
      expect(step.editor.failure, text).toBeUndefined();
    }
  });

  it("keeps the other rows and columns, the separator and the line ends", async () => {
    const table = await opened(
      'Plan\r\nname;replicas;cpu;memory;Owner\r\nweb;2;1;1Gi;"a;b"\r\n"db" ;3;1;1Gi;\r\n',
    );
    await table.type(0, "cpu", "0,5");
    expect(table.text()).toBe(
      'Plan\r\nname;replicas;cpu;memory;Owner\r\nweb;2;0,5;1Gi;"a;b"\r\n"db" ;3;1;1Gi;\r\n',
    );
  });

  it("adds the column of an objective with its first value", async () => {
    const table = await opened(`${HEADER}\nweb,2,1,1Gi\n`);
    for (const [index, column] of (["localRto", "localRpo", "rto", "rpo"] as const).entries())
      await table.type(0, column, `${index + 1} s`);
    expect(tableOf(table.editor.files())?.[0]?.objectives).toEqual({
      localRto: 1e6,
      localRpo: 2e6,
      rto: 3e6,
      rpo: 4e6,
    });
  });

  it.each(["=sum(1)", "+api", "-api", "@api", "'=api", 'a "b", c'])(
    "keeps the name %s as text",
    async (name) => {
      const table = await opened(`${HEADER}\nweb,2,1,1Gi\n`);
      await table.type(0, "name", name);
      expect(table.text()).not.toMatch(/^"?[=+@-]/m);
      expect(tableOf(table.editor.files())?.[0]?.label).toBe(name);
      expect((await opened(table.text() ?? "")).sheet().rows[0]?.cells[0]).toBe(name);
    },
  );

  it("is in the workbook that the page saves", async () => {
    const table = await opened({ path: "t.xlsx", text: `${HEADER}\nweb,2,1,1Gi\n` });
    await table.type(0, "name", "=a, b");
    await table.type(0, "growth", "-5% per year");
    const bytes = await savedBytes(present(table.editor.files()[0], "the table is a file"));
    const [saved] = await tableReadings([openedFile("t.xlsx", bytes)]);
    const [row] = tableOf([{ path: "t.csv", text: saved?.readings[0]?.text ?? "" }]) ?? [];
    expect(row).toMatchObject({ label: "=a, b", growth: { percent: -5, months: 12 } });
  });

  it("lets calls follow a name, also through the name of another service and into another table", async () => {
    const other = { path: "u.csv", text: `${HEADER},calls\nweb,2,1,1Gi,d db:30%\n` };
    const table = await opened(`${HEADER}\ndb,3,1,1Gi\nd,1,1,1Gi\n`, other);
    for (const text of ["d", "", "M", "Main DB"]) await table.type(0, "name", text);
    const callsOfWeb = () => tableOf(table.editor.files())?.[2]?.calls;
    expect(callsOfWeb()).toEqual([{ to: "default/d" }, { to: "default/main-db", fraction: "30%" }]);
    await table.type(0, "name", "Main, EU: DB");
    expect(callsOfWeb()?.[1]).toEqual({ to: "default/main-eu-db", fraction: "30%" });
  });

  it("removes a row, and undoes that", async () => {
    const text = `${HEADER},calls\ndb,3,1,1Gi,\nweb,2,1,1Gi,db\n`;
    const table = await opened(text);
    await table.edit((sheet) => withoutRows(sheet, [table.idOf(0)]), "db");
    expect(table.notes(0)).toEqual(["error calls"]);
    table.editor.undoRemoval();
    expect(table.text()).toBe(text);
  });

  it.each(["web,2,1,1Gi,extra", 'web,2,1,"1Gi'])(
    "leaves %s malformed until the user accepts it",
    async (row) => {
      const table = await opened(`${HEADER}\n${row}\n`);
      expect(table.reviewOf(0)?.use).toBe("malformed");
      await table.edit((sheet) => withFittedRow(sheet, table.idOf(0)));
      expect(table.text()).toBe(`${HEADER}\nweb,2,1,1Gi\n`);
    },
  );

  it("keeps the text of the other rows when it adds a column", async () => {
    const table = await opened(`${HEADER}\nweb,2,1,1Gi\n"api", 2,1,1Gi\n`);
    await table.type(0, "pool", "edge");
    expect(table.text()).toBe(`${HEADER},Node pool\nweb,2,1,1Gi,edge\n"api", 2,1,1Gi,\n`);
  });

  it("moves no extra cell into a new column", async () => {
    const table = await opened(`${HEADER}\nweb,2,1,1Gi,extra\n`);
    await table.edit((sheet) => withColumn(sheet, "pool"));
    expect(table.reviewOf(0)?.use).toBe("malformed");
  });
});

describe("the columns", () => {
  it.each([
    ["foreign headers below a title", "Services\nDienst;Anzahl;Kerne;Speicher (GB)\nweb;3;1;2\n"],
    ["no header", "web\t3\t1\t2Gi\n"],
  ])("of a table with %s can be assigned", async (_, text) => {
    const table = await opened(text);
    expect(table.editor.errorCount).toBe(1);
    for (const [index, column] of (["name", "replicas", "cpu", "memory"] as const).entries())
      await table.edit((sheet) => withMeaning(sheet, index, column));
    expect(tableOf(table.editor.files())).toMatchObject([{ name: "web", replicas: 3, memoryBytes: 2 ** 31 }]);
  });

  it.each(COLUMN_ORDER)("can be given the meaning %s, and lose it again", async (column) => {
    const table = await opened(`${HEADER},Spalte\nweb,2,1,1Gi,2\n`);
    await table.edit((sheet) => withMeaning(sheet, 4, column));
    expect(table.sheet().columns.indexOf(column)).toBe(4);
    await table.edit((sheet) => withMeaning(sheet, 4, ""));
    expect(table.sheet().columns[4]).toBe("");
  });

  it("get their own header back", async () => {
    const text = `${HEADER},RTO (h)\nweb,2,1,1Gi,2\n`;
    const table = await opened(text);
    await table.edit((sheet) => withMeaning(sheet, 4, ""));
    expect(tableOf(table.editor.files())?.[0]?.objectives).toEqual({});
    await table.edit((sheet) => withMeaning(sheet, 4, "rto"));
    expect(table.text()).toBe(text);
  });

  it("can be given a unit", async () => {
    const table = await opened(`${HEADER},RTO wymagane\nweb,2,500,512,2\n`);
    await table.edit((sheet) => withUnit(withUnit(withUnit(sheet, 2, "millicores"), 3, "MiB"), 4, "min"));
    expect(table.reviewOf(0)?.service?.readings).toEqual({ cpu: "500m", memory: "512Mi", rto: "2m" });
  });
});

describe("without a table", () => {
  it("an empty one becomes a file with its first row", async () => {
    const table = await opened();
    expect([table.editor.isEmpty, table.editor.files()]).toEqual([true, []]);
    for (const [column, text] of [
      ["name", "web"],
      ["replicas", "2"],
      ["cpu", "1"],
      ["memory", "1Gi"],
    ] as const)
      await table.type(1, column, text);
    expect([table.editor.isEmpty, table.editor.errorCount]).toEqual([false, 0]);
    expect(table.text()).toBe("Name,Replicas,CPU,Memory,Calls,Profile\nweb,2,1,1Gi,,\n");
  });

  it("manifests are enough, and an added table is no file while it is blank", async () => {
    const manifest = { path: "web.yaml", text: JSON.stringify(workloadOf("web", 1)) };
    const { editor } = await opened(manifest);
    expect([editor.sheets, editor.isEmpty]).toEqual([[], false]);
    editor.addTable();
    expect(editor.files()).toEqual([manifest]);
  });
});

/** Reads what a person sees in a workbook. The page's reader needs no thread, and shares all else with the command's. */

import { type Cell, type ConditionalRule, type WriteSheet, writeXlsx } from "hucre/xlsx";
import { describe, expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { savedBytes } from "../../../src/app/web/saved-bytes.ts";
import { tableReadings } from "../../../src/app/web/table-readings.ts";
import { present } from "../../../src/base/assert.ts";
import { readForecast } from "../../../src/kube/read/forecast.ts";
import { readPrices } from "../../../src/kube/read/prices.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { readTables } from "../../../src/scenario/init/table/table.ts";

type TestCell = string | number | Partial<Cell>;

const HEADER = ["Service", "Replicas", "CPU", "Memory (GiB)"];
const STRUCK = { strikethrough: true };
const struck = (value: string | number): TestCell => ({ value, style: { font: STRUCK } });
const formula = (formulaResult: number): TestCell => ({ formula: "1+1", formulaResult });
const hiding = (column: number): Partial<WriteSheet> => ({
  columns: Array.from({ length: column + 1 }, (_, index) => ({ hidden: index === column })),
});

async function readingOf(bytes: Uint8Array) {
  const [table] = await tableReadings([openedFile("t.xlsx", bytes)]);
  return present(table?.readings[0], "a workbook has a reading");
}

function opened(rows: readonly (readonly TestCell[])[], sheet: Partial<WriteSheet> = {}) {
  const cells = new Map(
    rows.flatMap((row, y) =>
      row.flatMap((cell, x) => (typeof cell === "object" ? [[`${y},${x}`, cell] as const] : [])),
    ),
  );
  const values = rows.map((row) => row.map((cell) => (typeof cell === "object" ? null : cell)));
  return writeXlsx({ sheets: [{ name: "S", rows: values, cells, ...sheet }] }).then(readingOf);
}

function servicesIn(text: string) {
  const problems = new Problems();
  const rows = readTables([{ path: "t", text }], [], problems).map(
    ({ cells: _, warnings: __, ...row }) => row,
  );
  return {
    rows,
    errors: problems
      .list()
      .filter(({ severity }) => severity === "error")
      .map(formatProblem),
  };
}

describe("struck-out text", () => {
  it.each([[[]], [["retired"]]])("leaves a row out, also beside the remark %j", async (remark) => {
    const { text, warnings } = await opened([
      [...HEADER, "Notes"],
      ["web", 4, 1, 1],
      [...["crm", 20, 4, 8].map(struck), ...remark],
    ]);
    expect(servicesIn(text)).toMatchObject({ rows: [{ name: "web" }], errors: [] });
    expect(warnings).toEqual([expect.stringMatching(/row 3|A3/)]);
  });

  it("leaves a row out that keeps several cells, of which a merged one applies to the next row", async () => {
    const rows = [
      ["Namespace", ...HEADER, "Status", "Since"],
      ["shop", ...["crm", 20, 4, 8].map(struck), "retired", 2026],
      ["", "web", 4, 1, 1],
    ];
    const { text } = await opened(rows, { merges: [{ startRow: 1, endRow: 2, startCol: 0, endCol: 0 }] });
    expect(servicesIn(text)).toMatchObject({ rows: [{ key: "shop/web" }], errors: [] });
  });

  it("leaves the rest of a cell, and an empty cell if that is all", async () => {
    const richText = [{ text: "4", font: STRUCK }, { text: " 6" }];
    // The first run has the font of its cell.
    const inherited = {
      richText: [{ text: "8" }, { text: "2", font: { bold: true } }],
      style: { font: STRUCK },
    };
    const { text, warnings } = await opened([
      [...HEADER, "RTO"],
      ["web", { richText }, inherited, 1, struck("1h")],
    ]);
    const [row] = servicesIn(text).rows;
    expect([row?.replicas, row?.millicores, row?.objectives]).toEqual([6, 2000, {}]);
    expect(warnings).toMatchSnapshot();
  });

  it.each([0, 1, 2])("is refused with its row if it is only the required cell %d", async (column) => {
    const row = ["crm", 20, 4, 8].map((cell, index) => (index === column ? struck(cell) : cell));
    const { text } = await opened([HEADER, ["web", 4, 1, 1], row]);
    expect(servicesIn(text).errors).toEqual([expect.stringMatching(/^t:3: /)]);
  });
});

describe("a conditional format that strikes out text", () => {
  const withRule = (rule: Partial<ConditionalRule>, ...others: ConditionalRule[]) =>
    opened(
      [
        [...HEADER, "Status", "Checked"],
        ["web", 4, 1, 1, "live", { value: false }],
        ["crm", 0, 1, 1, "RETIRED", { value: true }],
        ["api", 2, 1, 1],
      ],
      {
        conditionalRules: [
          ...others,
          { type: "expression", priority: 2, range: "A2:F9", style: { font: STRUCK }, ...rule },
        ],
      },
    );

  it.each<[Partial<ConditionalRule>, string[]]>([
    [{ formula: '$E2="Retired"' }, ["web", "api"]],
    [{ formula: '$E1="Retired"', range: "A:F" }, ["web", "api"]],
    [{ formula: '$E3<>""', range: "A3:D3 A4:D9" }, ["web", "api"]],
    [{ formula: '$E2="Planned"' }, ["web", "crm", "api"]],
    [{ formula: '$E$2="Retired"' }, ["web", "crm", "api"]],
    [{ formula: "$B2=0" }, ["web", "api"]],
    [{ formula: "$F2=FALSE" }, ["crm"]],
    [{ type: "cellIs", operator: "equal", formula: '"Retired"' }, ["web", "crm", "api"]],
    [{ formula: "$E2<TODAY()", range: "E2:F9" }, ["web", "crm", "api"]],
  ])("by %j leaves %j", async (rule, names) => {
    const { text, errors } = await withRule(rule);
    expect([errors, servicesIn(text).rows.map(({ name }) => name)]).toEqual([[], names]);
  });

  it("is refused if its rule is no plain comparison", async () =>
    expect((await withRule({ formula: "$E2<TODAY()" })).errors).toMatchSnapshot());

  it("is refused if an earlier rule may stop it", async () => {
    const earlier = {
      type: "expression",
      priority: 1,
      range: "A2:F9",
      formula: "$C2=1",
      stopIfTrue: true,
    } as const;
    expect((await withRule({ formula: "$B2=0" }, earlier)).errors).toEqual([
      expect.stringContaining("A2:F9"),
    ]);
  });
});

describe("a hidden column", () => {
  const beside = (header: string) =>
    opened(
      [
        [...HEADER, header],
        ["web", 4, 1, 1, 9],
      ],
      hiding(1),
    );

  it.each([
    ["Pods", 9],
    ["Max replicas", 4],
    ["Owner", 4],
  ])("of replicas beside %s gives %d of them", async (header, replicas) => {
    const { text, errors, warnings } = await beside(header);
    expect([errors, warnings]).toEqual([[], [expect.stringContaining("column B")]]);
    expect(servicesIn(text)).toMatchObject({ rows: [{ replicas }], errors: [] });
  });

  it.each(["Replicas 2027", "Pods (new)"])("is refused beside %s", async (header) =>
    expect((await beside(header)).errors).toEqual([expect.stringContaining(`"Replicas") and "${header}"`)]),
  );

  it.each([
    ["RTO (min)", 15, "RTO class", "Gold", { objectives: { rto: 900e6 } }],
    ["Technology", "Kafka", "Type", "Internal", { profile: "kafka" }],
    ["CPU usage (%)", 50, "Total CPU usage (%)", 80, { busyPercent: 50 }],
  ])(
    "%s with %s is read beside %s, which holds something else",
    async (hidden, value, header, other, row) => {
      const rows = [
        [...HEADER, hidden, header],
        ["web", 3, 1, 1, value, other],
      ];
      const { text, errors } = await opened(rows, hiding(4));
      expect([errors, servicesIn(text)]).toMatchObject([[], { rows: [row], errors: [] }]);
    },
  );

  it("gives way in a price list, in which a row can be struck out too", async () => {
    const rows = [["type", "price", "price per month"], ["a", 9, 730], ["b", 1, 1].map(struck)];
    const { prices } = readPrices((await opened(rows, hiding(1))).text, "t", new Problems());
    expect(prices).toMatchObject([{ type: "a", hourly: 1 }]);
  });

  it("gives way in a forecast", async () => {
    const rows = [
      ["Month (YYYY-MM)", "load", "Load"],
      ["2027-01", 1, 1],
      ["2027-02", 9, 2],
    ];
    const forecast = readForecast((await opened(rows, hiding(1))).text, "t", new Problems());
    expect(forecast?.factors).toEqual(new Map([["load", [1, 2]]]));
  });
});

it.each([
  ["in a column that is read", [formula(0), 1, ""], [expect.stringContaining("C2")]],
  ["in an unused column", [1, 1, formula(0)], []],
  ["beside a calculated one", [formula(0), formula(2), ""], []],
])("treats a formula with the saved value 0 %s", async (_, cells, expected) => {
  const { errors, warnings } = await opened([
    [...HEADER, "Total"],
    ["web", 4, ...cells],
  ]);
  expect([errors, warnings]).toEqual([expected, []]);
});

it.each([
  ["SUM(B2:B2)", []],
  ["SUM(C2:C2)", [expect.stringContaining("B3")]],
])("needs the value of %s below the replicas only if it is not their total", async (text, expected) => {
  const { errors } = await opened([HEADER, ["web", 4, 1, 1], ["Total", { formula: text, formulaResult: 0 }]]);
  expect(errors).toEqual(expected);
});

it.each([
  // A spreadsheet takes a typed 15:00 for 15 hours, and shows it as it was typed.
  ["h:mm", 15 / 24, 900],
  ["mm:ss", 15 / 1440, 900],
  ["[mm]:ss", 90 / 1440, 5400],
])("reads a time in the format %s below mm:ss as it is shown", async (numFmt, value, seconds) => {
  const { text } = await opened([
    [...HEADER, "RTO (mm:ss)"],
    ["web", 4, 1, 1, { value, style: { numFmt } }],
  ]);
  expect(servicesIn(text)).toMatchObject({ rows: [{ objectives: { rto: seconds * 1e6 } }], errors: [] });
});

it("reads a line break in a cell as CSV does, also after the page has saved it", async () => {
  const rows = [
    ["Service", "Replicas", "CPU", "Memory\n(GiB)", "Calls", "Technology"],
    ["Web\nShop", 1, 1, 1, "Payment\nGateway", "Java\nSpring"],
    ...["Payment", "Gateway", "Payment Gateway"].map((name) => [name, 1, 1, 1, "", ""]),
    ["orders", 3, 1, 1, "", "SQL\nServer"],
  ];
  const csv = rows.map((row) => row.map((cell) => `"${cell}"`).join()).join("\n");
  const { text } = await opened(rows);
  const saved = await readingOf(await savedBytes({ path: "t.xlsx", text: csv }));
  const services = servicesIn(text);
  expect([servicesIn(csv), servicesIn(saved.text)]).toEqual([services, services]);
  expect(services.rows[0]).toMatchObject({
    label: "Web Shop",
    calls: [{ to: "default/payment" }, { to: "default/gateway" }],
  });
  expect(services.rows[4]?.profile).not.toBe("");
  // A message names the row of the sheet.
  expect(servicesIn(text.replace("orders,3", "orders,x")).errors).toEqual([expect.stringMatching(/^t:6: /)]);
});

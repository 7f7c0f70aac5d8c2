import { unzipSync } from "fflate";
import { readXlsx } from "hucre/xlsx";
import { describe, expect, it } from "vitest";
import { decodeText } from "../../src/base/units/text.ts";
import { readForecast } from "../../src/kube/read/forecast.ts";
import { readPrices } from "../../src/kube/read/prices.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import {
  type EncodingOption,
  readTableContent,
  type TableContent,
  tableText,
} from "../../src/kube/read/table-file.ts";
import { excerptWithinLimit, XLSX_OPTIONS } from "../../src/kube/read/xlsx.ts";
import { sheetTables } from "../../src/kube/read/xlsx-sheets.ts";
import { type HandMadeSheet, workbookOf, workbookParts, zipped } from "./hand-made-workbooks.ts";

const KIND = {
  content: "ids",
  missingCount: (text: string) => Number(!text.startsWith("id")),
  headerOf: () => ({ line: 1, names: ["id"], meaningOf: (name: string) => name }),
};

function read(content: TableContent, option?: EncodingOption) {
  const problems = new Problems();
  const text = tableText(content, "t", KIND, problems, option);
  return { text, messages: problems.list().map(formatProblem) };
}

/** Without a thread, which takes longer to start than these take to parse. */
async function sheetOf(...parameters: Parameters<typeof workbookParts>) {
  return sheetTables(await readXlsx(zipped(workbookParts(...parameters)), XLSX_OPTIONS), KIND.headerOf)[0];
}

describe("a cell of a workbook", () => {
  it.each([
    [0.1 + 0.2, "General", "0.3"],
    [1.125, "0.0", "1.1250"],
    [12_000, "#,##0", "12000"],
    [12_000, '#,##0,"k"', "12000"],
    [0.125, "0%", "12.5%"],
    [35, '0"%"', "35%"],
    [512, '0.0" MB"', "512 MB"],
    [2, 'General"核"', "2核"],
    [0.5, "_-* #,##0.00\\ [$€-407]_-;[Red]\\-0", "0.5 €"],
    [46_388, "mmm\\-yy", "2027-01-01"],
    // Chinese versions of Excel give 2027年1月 this format, which the file does not define.
    [46_388, 57, "2027-01-01"],
    [46_388.5, "yyyy-mm-dd hh:mm:ss", "2027-01-01 12:00:00"],
    [90 / 86_400, "mm:ss", "0:01:30"],
    [4 / 24, "h:mm", "4:00"],
    [1.5, "[h]:mm", "36:00:00"],
    [15 / 1440, "[m]", "0:15:00"],
    [90 / 1440, "[mm]:ss", "1h30m"],
    [22.25 / 24, "h:mm AM/PM", "10:15 PM"],
  ])("with %d in the format %s is %s", async (value, format, expected) => {
    const sheet = await sheetOf([{ rows: [[`<c s="1"><v>${value}</v></c>`]] }], [format]);
    expect(sheet?.text).toBe(`${expected}\n`);
  });

  it("counts from 1904 if the workbook says so", async () => {
    const rows = [['<c s="1"><v>44926</v></c>', '<c s="2"><v>0.25</v></c>']];
    const sheet = await sheetOf([{ rows }], [14, 21], '<workbookPr date1904="1"/>');
    expect(sheet?.text).toBe("2027-01-01,6:00:00\n");
  });

  it("has a question mark for a U+FFFD, which is no invalid byte there", async () => {
    expect((await sheetOf([{ rows: [["K\uFFFDln"]] }]))?.text).toBe("K?ln\n");
  });

  it("has the saved value of its formula, even if that is wrong, an error or empty", async () => {
    const cells = [
      "<c><f>1+1</f><v>5</v></c>",
      '<c t="e"><f>1/0</f><v>#DIV/0!</v></c>',
      '<c t="str"><f>""</f><v></v></c>',
      'a,\n"b"',
    ];
    expect(await sheetOf([{ rows: [[], cells] }])).toMatchObject({
      text: '\n5,#DIV/0!,,"a,\u2028""b"""\n',
      problems: [],
    });
  });

  it.each([
    ['<c r="AB2"><f>1+1</f></c>', "error", /AB2/],
    ["<c><f>1+1</f><v></v></c>", "error", /A2/],
    ["<c><f>1+1</f><v>0</v></c>", "error", /value 0/],
    ['<c r="XFD400"><v>1</v></c>', "error", /XFD400/],
  ])("is reported for %s", async (cell, severity, message) => {
    const rows = cell.includes("400") ? [...Array.from({ length: 399 }, () => []), [cell]] : [["id"], [cell]];
    expect((await sheetOf([{ rows }]))?.problems).toEqual([
      { line: rows.length, severity, message: expect.stringMatching(message) },
    ]);
  });
});

describe("a workbook", () => {
  const sheet = (name: string, header: string, isHidden = false): HandMadeSheet => ({
    name,
    isHidden,
    rows: [[header], [name]],
  });

  it.each([
    [[sheet("A", "notes"), sheet("B", "id"), sheet("C", "id", true)], "id\nB\n", /warning.*"B".*"A" and "C"/],
    [[sheet("A", "id"), sheet("B", "id")], undefined, /"A" and "B".*hide/],
    [[sheet("A", "notes"), sheet("B", "id", true)], undefined, /"B".*unhide/],
  ])("gives the only visible sheet with the columns, and names the others (%#)", (sheets, text, message) => {
    expect(read(workbookOf(...sheets))).toEqual({ text, messages: [expect.stringMatching(message)] });
  });

  describe("with a long sheet", () => {
    const shared = (index: number): string => `<c t="s"><v>${index}</v></c>`;
    const texts = ["id", "tickets", ...Array.from({ length: 120 }, (_, index) => `text ${index}`)];
    const rowsBelow = (header: number, padding: number) => [
      [shared(header)],
      ...texts.slice(2).map((_, index) => [shared(2 + index) + " ".repeat(padding)]),
    ];
    const partsWith = (...sheets: HandMadeSheet[]) => workbookParts(sheets, [], "", texts);

    it("parses only its start if another sheet is read", () => {
      const parts = partsWith(
        { name: "A", rows: rowsBelow(1, 9000) },
        { name: "B", rows: [[shared(0)], [shared(121)]] },
      );
      const damaged = { ...parts, "xl/sheet0.xml": `${parts["xl/sheet0.xml"]?.slice(0, -5000)}<<` };
      expect(read(zipped(damaged)).text).toBe("id\ntext 119\n");
      const excerpt = excerptWithinLimit(unzipSync(zipped(parts)));
      expect("archive" in excerpt && Buffer.from(excerpt.archive).includes("text 100")).toBe(false);
    });

    it("reads all of it if it has the columns", () => {
      const parts = partsWith(sheet("A", "notes"), { name: "B", rows: rowsBelow(0, 2000) });
      expect(read(zipped(parts)).text).toBe(`id\n${texts.slice(2).join("\n")}\n`);
    });

    it("has a limit only for the sheet that is read", () => {
      const parts = {
        ...unzipSync(zipped(partsWith(sheet("A", "id")))),
        "xl/sheet0.xml": Buffer.alloc(20.5e6, `<row>${" ".repeat(99)}</row>`),
      };
      expect([undefined, 0].map((position) => excerptWithinLimit(parts, position))).toMatchObject([
        { shortened: new Set([0]) },
        { error: expect.stringMatching(/20 MB, got 21 MB/) },
      ]);
    });
  });

  /** Overwrites the unpacked size that the archive's directory states for its last part. */
  function withStatedSize(size: number, level?: 0): Uint8Array {
    const archive = Buffer.from(zipped(workbookParts([sheet("A", "id")]), level));
    archive.writeUInt32LE(size, archive.lastIndexOf("PK\x01\x02") + 24);
    return archive;
  }
  const compoundFile = (stream: string): Uint8Array =>
    Buffer.concat([Buffer.from("d0cf11e0a1b11ae1", "hex"), Buffer.from(stream, "utf16le")]);

  it.each([
    ["unpacks to too much", withStatedSize(600e6, 0), /200 MB, got 601 MB/],
    ["unpacks to more than it states", withStatedSize(10), /cannot be read/],
    ["is cut off", workbookOf(sheet("A", "id")).slice(0, 300), /cannot be read/],
    ["is .ods", zipped({ "content.xml": "" }), /\.ods: save/],
    ["is .xls", compoundFile("Workbook"), /\.xls: save/],
    ["has a password", compoundFile("EncryptedPackage"), /password/],
    ["is another archive", zipped({ "t.csv": "" }), /unpack it/],
    ["comes from a source of texts", decodeText(workbookOf(sheet("A", "id"))), /readBytes/],
  ])("is refused if it %s", (_, content, message) => {
    expect(read(content)).toEqual({ text: undefined, messages: [expect.stringMatching(message)] });
  });
});

describe("a table in a code page", () => {
  const tableWith = (hex: string): Uint8Array =>
    Buffer.concat([Buffer.from("id,remark\nweb,"), Buffer.from(hex, "hex")]);

  it.each([
    ["gbk", "bacbd0c4cfb5cdb3", "核心系统"],
    ["gbk", "b1b8d7a2", "备注"],
    ["windows-1251", "c7e0eae0e7fb", "Заказы"],
    ["windows-1252", "5afc72696368", "Zürich"],
    ["shift_jis", "928d95b68354815b83728358", "注文サービス"],
  ])("in %s is refused at its line, and is read with that name", (encoding, hex, remark) => {
    expect(read(tableWith(hex), {})).toEqual({
      text: undefined,
      messages: [expect.stringMatching(/^t:2:\d+: expected UTF-8.*--encoding/)],
    });
    expect(read(tableWith(hex), { encoding })).toEqual({ text: `id,remark\nweb,${remark}`, messages: [] });
  });

  it("is refused if it is invalid in the given encoding, or that is unknown", () => {
    expect(read(tableWith("636166e9"), { encoding: "cp936" }).messages.join()).toMatch(
      /^t:2:8: expected cp936/,
    );
    expect(read(tableWith("636166e9"), { encoding: "ansi" }).messages.join()).toMatch(/^--encoding: /);
  });

  it("gets no advice about the flag if a scenario names it", () => {
    expect(read(tableWith("b1b8d7a2")).messages).toEqual([expect.not.stringContaining("--encoding")]);
  });

  it("is decoded as the option says even if it is valid UTF-8, unless it has a byte order mark", () => {
    const option = { encoding: "windows-1252" };
    expect(read(Buffer.from("id\nü"), option).text).toBe("id\nÃ¼");
    expect(read(Buffer.from("\uFEFFid\nü"), option).text).toBe("id\nü");
  });
});

describe("a FileSource of a program", () => {
  const texts = { readFile: () => "id\nweb", list: () => undefined };

  it("needs no readBytes for a table in CSV", () => {
    expect(readTableContent("t", texts, { encoding: "gbk" })).toBe("id\nweb");
  });

  it("can replace readFile alone in the source that it wraps", () => {
    expect(readTableContent("t", { ...texts, readBytes: () => Buffer.from("id\nother") })).toBe("id\nweb");
  });
});

describe("a table in Chinese", () => {
  it("is a forecast", () => {
    const forecast = readForecast("月份，订单\n当前，１００\n２０２７年２月，１５０", "t", new Problems());
    expect(forecast).toMatchObject({ start: 12 * 2027 + 1, factors: new Map([["订单", [1, 1.5]]]) });
  });

  it.each(["规格,单价（元/月）\nx,７３０", "机型,价格,单位\nx,1,元/小时", "型号,每小时价格\nx,1元"])(
    "is a price list: %j",
    (text) => {
      const problems = new Problems();
      const { prices, currency } = readPrices(text, "t", problems);
      expect([problems.list(), prices[0]?.hourly, currency]).toEqual([[], 1, "CNY"]);
    },
  );
});

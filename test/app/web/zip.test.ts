import { strFromU8, unzipSync } from "fflate";
import { readXlsx } from "hucre/xlsx";
import { afterEach, expect, it, vi } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { savedBytes } from "../../../src/app/web/saved-bytes.ts";
import { zipOf } from "../../../src/app/web/zip.ts";
import { PRICES as PRICE_LIST } from "../../../src/kube/read/prices.ts";
import { XLSX_OPTIONS } from "../../../src/kube/read/xlsx.ts";
import { sheetTables } from "../../../src/kube/read/xlsx-sheets.ts";
import { GBK_TABLE, workbookParts, zipped } from "../../kube/hand-made-workbooks.ts";

const FILES = [
  { path: "runs.csv", text: "a,b\n1,2\n" },
  { path: "inputs/Köln.yaml", text: "name: Köln\n" },
];

afterEach(() => vi.unstubAllEnvs());

it("stores every file under its path", async () => {
  const unpacked = Object.entries(unzipSync(await zipOf(FILES)));
  expect(unpacked.map(([path, bytes]) => ({ path, text: strFromU8(bytes) }))).toEqual(FILES);
});

it("gives the same bytes in every time zone", async () => {
  const zipIn = (zone: string) => {
    vi.stubEnv("TZ", zone);
    return zipOf([...FILES, { path: "a.xlsx", text: "a\n" }, { path: "b.xlsm", text: "b\n" }]);
  };
  expect(await zipIn("America/Los_Angeles")).toEqual(await zipIn("Asia/Tokyo"));
});

const PRICES = '\ntype,price,note\nm5.large,0.10,"=1+1, ""张江"""\n';

it.each([
  ["prices.xlsx", "spreadsheetml.sheet.main"],
  ["prices.XLSM", "sheet.macroEnabled.main"],
])("saves the table that the page holds as %s in a workbook with the same cells", async (path, type) => {
  const bytes = await savedBytes({ path, text: PRICES });
  expect(sheetTables(await readXlsx(bytes, XLSX_OPTIONS), PRICE_LIST.headerOf)).toMatchObject([
    { text: PRICES, problems: [] },
  ]);
  expect(strFromU8(unzipSync(bytes)["[Content_Types].xml"] ?? new Uint8Array())).toContain(type);
});

it("keeps the bytes of a file that the page has not converted", async () => {
  const bytes = { "old.xlsx": zipped(workbookParts([{ name: "A", rows: [["a"]] }])), "gbk.csv": GBK_TABLE };
  const files = Object.entries(bytes).map(([path, content]) => openedFile(path, content));
  const saved = Object.values(unzipSync(await zipOf(files)));
  expect(saved.map((one) => [...one])).toEqual(Object.values(bytes).map((one) => [...one]));
});

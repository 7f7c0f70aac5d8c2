import { describe, expect, it } from "vitest";
import { decodeText } from "../../src/base/units/text.ts";
import { readForecast } from "../../src/kube/read/forecast.ts";
import { readPrices } from "../../src/kube/read/prices.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readUsage } from "../../src/kube/read/usage.ts";
import { readTasks } from "../../src/kube/traces/tasks.ts";
import { outlineOf } from "./helpers.ts";

describe("a workbook", () => {
  it.each([
    ["t.xlsx", "PK\x03\x04\x14\x00\xf6"],
    ["t.csv", "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"],
    ["t.xml", '<?xml version="1.0"?>\n<Workbook xmlns="urn:schemas-microsoft-com:office:spreadsheet">'],
  ])(
    "named %s gets the same advice from the readers of workbooks, and from those of CSV alone",
    (file, bytes) => {
      const content = Buffer.from(bytes, "latin1");
      const readers: ((problems: Problems) => unknown)[] = [
        (problems) => readForecast(content, file, problems),
        (problems) => readPrices(content, file, problems),
        (problems) => readUsage(decodeText(content), file, problems),
        (problems) => readTasks(decodeText(content), file, problems),
      ];
      const messages = readers.map((read) => {
        const problems = new Problems();
        read(problems);
        expect(problems.list().map(outlineOf)).toEqual([`${file} error`]);
        return problems.list()[0]?.message;
      });
      expect([...new Set(messages)]).toEqual([
        expect.stringContaining(".xlsx"),
        expect.stringMatching(/as CSV$/),
      ]);
      expect([...new Set(messages)].join("\n")).toMatchSnapshot();
    },
  );

  it("is not assumed because of a file's name", () => {
    expect(readPrices("type,price\nx,1", "p.xls", new Problems()).prices).toHaveLength(1);
  });
});

import { writeXlsx } from "hucre/xlsx";
import { expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { savedPrices } from "../../../src/app/web/saved-prices.ts";

const scenario = (prices: string) => ({
  path: "shop/scenario.yaml",
  text: `spec: { topology: { prices: ${prices} } }\n`,
});

it("saves the prices, their period and those of a commitment, and no other cell", () => {
  const header = "type,price,unit,reserved,Account\n";
  const text = `Ask finance\n${header}m5.large,70,month,45,s3cret\n`;
  const files = [scenario("../prices.csv"), { path: "prices.csv", text }, { path: "trace.csv", text }];
  const [saved, ...others] = savedPrices(files);
  expect(others).toEqual([]);
  expect(saved?.path).toBe("prices.csv");
  expect(saved?.text.trim()).toBe(`${header}m5.large,70,month,45,`);
});

it("saves no other sheet of a workbook", async () => {
  const rows = [
    ["type", "price"],
    ["m5.large", 0.1],
  ];
  const sheets = [
    { name: "Logins", rows: [["s3cret"]] },
    { name: "Prices", rows },
  ];
  const workbook = openedFile("shop/prices.xlsx", await writeXlsx({ sheets }));
  expect(savedPrices([scenario("prices.xlsx"), workbook])[0]?.text.trim()).toBe("type,price\nm5.large,0.1");
});

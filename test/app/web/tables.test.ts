import { expect, it } from "vitest";
import { sortedFiles } from "../../../src/app/web/tables.ts";

const TABLE = "name,replicas,cpu,memory\nweb,2,1,1Gi\n";

it.each([
  [["services.csv", "db.yaml"], ["services.csv"], true],
  [["shop/services.csv", "shop/prices.csv"], ["shop/services.csv"], true],
  [["shop/services.csv", "shop/db.yaml"], ["shop/services.csv"], false],
  [["shop/prices.csv", "shop/db.yaml"], [], false],
  [["shop/prices.csv"], ["shop/prices.csv"], true],
])("finds the tables among %j", (paths, tables, asksForStudy) => {
  const files = paths.map((path) => ({ path, text: path.includes("services") ? TABLE : "a,b\n" }));
  expect(sortedFiles(files)).toMatchObject({ tables, asksForStudy });
});

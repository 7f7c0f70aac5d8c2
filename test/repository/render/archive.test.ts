import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { unpackChart } from "../../../src/repository/render/archive.ts";
import { tarEntry } from "../../tar-entry.ts";

const CHART = tarEntry("db/Chart.yaml", "name: db\n");
const packed = (...entries: Buffer[]): Buffer => gzipSync(Buffer.concat([...entries, Buffer.alloc(1024)]));

describe("a packaged chart", () => {
  it("has its regular files, without the top folder", () => {
    const link = tarEntry("db/link", "", { type: "SymbolicLink", linkpath: "Chart.yaml" });
    const files = unpackChart(packed(CHART, link, tarEntry("db/templates/empty.yaml", "")), "db.tgz");
    expect([...files].map(([path, bytes]) => [path, Buffer.from(bytes).toString()])).toEqual([
      ["Chart.yaml", "name: db\n"],
      ["templates/empty.yaml", ""],
    ]);
  });

  it.each([
    ["has a path that leaves it", packed(CHART, tarEntry("db/../other", "a"))],
    ["is truncated", gzipSync(CHART.subarray(0, 515))],
    ["is compressed twice", gzipSync(packed(CHART))],
    ["has no Chart.yaml", packed(tarEntry("db/values.yaml", "a: 1"))],
  ])("is refused if it %s", (_, archive) => {
    expect(() => unpackChart(archive, "db.tgz")).toThrow(/^db.tgz .*valid/);
  });
});

// `npx vitest run test/base/metrics/docs.test.ts -u` regenerates the tables.

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { METRICS } from "../../../src/base/metrics/metric-table.js";
import { eventReference } from "../../../tools/docs/event-reference.js";
import { withGenerated } from "../../../tools/docs/markdown.js";
import { boundReference, metricReference } from "../../../tools/docs/metric-reference.js";

describe("the manual", () => {
  it("lists every metric of the metric table", async () => {
    const file = "docs/reference/metrics.md";
    let page = withGenerated(readFileSync(file, "utf8"), "bounds", boundReference());
    for (const [kind, table] of Object.entries(METRICS))
      page = withGenerated(page, kind, metricReference(table));
    await expect(page).toMatchFileSnapshot(`../../../${file}`);
  });

  it("lists every kind of event", async () => {
    const file = "docs/reference/output-files.md";
    const page = withGenerated(readFileSync(file, "utf8"), "events", eventReference());
    await expect(page).toMatchFileSnapshot(`../../../${file}`);
  });
});

import { expect, it } from "vitest";
import type { Finding } from "../../../src/base/check/result.ts";
import { NO_CONFIG } from "../../../src/check/config.ts";
import { reviewCheck } from "../../../src/check/review.ts";
import { checkMarkdown } from "../../../src/report/check/markdown.ts";
import { checkSarif } from "../../../src/report/check/sarif.ts";
import { checkLines } from "../../../src/report/terminal/check.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { FIX, figures, finding, result } from "./results.ts";

const single = (name: string, more: Partial<Finding> = {}) => finding(name, { hasOnePod: true, ...more });
const linesOf = (findings: readonly Finding[], config = NO_CONFIG): string[] =>
  checkLines(reviewCheck(result(findings), { config }), { width: 80, details: false }).map(plainText);

it("puts the single replicas of both rules into one table, after the other critical findings", () => {
  const lines = linesOf([
    single("db", { rule: "single-volume", figures: figures({ untilRepair: true }) }),
    single("cart", { fix: FIX }),
    finding("zk", { rule: "quorum-size" }),
    single("wiki", { severity: "warning", file: "clusters/main/applications/office/wiki/app.yaml" }),
  ]);
  const start = lines.indexOf("CRITICAL  3 workloads have one replica; 2 of them fail the check");
  expect(lines.slice(0, start).join()).toContain("quorum-size");
  expect(lines.slice(start + 1, start + 7)).toEqual([
    "  NAME       SEVERITY  ZONE OUTAGE   FILE",
    "  shop/db    critical  until repair  k8s/db.yaml:7",
    "  shop/cart  critical  6m 27s        k8s/cart.yaml:7",
    "  shop/wiki  warning   6m 27s        …/main/applications/office/wiki/app.yaml:7",
    "  Rule    single-volume and single-replica",
    "  Fix     For shop/cart, at k8s/cart.yaml:7: replicas 1 -> 2, spread over zones",
  ]);
});

it("explains a warning on the first screen beside a hundred single replicas", () => {
  const singles = Array.from({ length: 100 }, (_, index) => single(`tool-${index}`));
  const lines = linesOf([
    ...singles,
    finding("web", { rule: "drain-blocked", severity: "warning", why: "A budget." }),
  ]);
  expect(lines.length).toBeLessThanOrEqual(60);
  expect(lines).toEqual(expect.arrayContaining(["  and 88 more", "  Why     A budget."]));
});

it("explains one single replica in full", () => {
  expect(linesOf([single("cart")])).toContain("  Why     Its only replica runs there.");
});

it("names the critical findings that the gate lets pass, and gives no PASS", () => {
  const config = { ...NO_CONFIG, settings: { ...NO_CONFIG.settings, gate: "intent" as const } };
  expect(linesOf([single("cart")], config).join(" ")).toMatch(/^WARN .* lets 1 finding \(shop\/cart\) pass/);
  const sarif = checkSarif(reviewCheck(result([single("cart")]), { config }), "1.0.0", (file) => file);
  expect(sarif).toHaveProperty("runs.0.results.0.level", "warning");
});

it("keeps a file name inside its cell in Markdown", () => {
  const text = checkMarkdown(reviewCheck(result([single("cart", { file: "a|@b.yaml" }), single("web")])));
  expect(text).toContain("| shop/cart | 6m 27s | single-replica, at `a\\|@b.yaml:7` |  |");
});

import { describe, expect, it } from "vitest";
import type { CheckResult } from "../../../src/base/check/result.ts";
import type { CheckReview } from "../../../src/base/check/review.ts";
import { mergeEnvironments } from "../../../src/check/merge-environments.ts";
import { reviewCheck } from "../../../src/check/review.ts";
import { RULE_NAMES } from "../../../src/check/rules/list.ts";
import { omittedPath } from "../../../src/kube/read/omissions.ts";
import { checkJunit } from "../../../src/report/check/junit.ts";
import { checkMarkdown } from "../../../src/report/check/markdown.ts";
import { checkSarif } from "../../../src/report/check/sarif.ts";
import { checkVerdict } from "../../../src/report/check/words.ts";
import { checkReport } from "../../../src/report/data/check.ts";
import { checkLines } from "../../../src/report/terminal/check.ts";
import { editedLines } from "../../../src/report/terminal/fixes.ts";
import { plainText } from "../../../src/report/terminal/styles.ts";
import { FIX, figures, finding, result } from "./results.ts";

const WEAK = result([finding("cart")]);
const BROKEN = result([], { services: [], unchecked: [omittedPath("chart", "helm failed")] });

/** `dev` is not production, and `old` was divided from `main`. */
function reviewed(environments: Record<string, CheckResult>): CheckReview {
  return mergeEnvironments(
    Object.entries(environments).map(([name, own]) => ({
      name,
      partOf: name === "old" ? "main" : undefined,
      isProduction: name !== "dev" && name !== "old",
      sources: [{ kind: "chart", path: "chart", isRendered: own !== BROKEN }],
      review: reviewCheck(own),
    })),
  );
}

const textOf = (review: CheckReview, details = false): string =>
  checkLines(review, { width: 80, details }).map(plainText).join("\n");

describe("the verdict on a repository", () => {
  it("passes if only dev has a finding, which stays in every file", () => {
    const review = reviewed({ dev: WEAK, prod: result([]) });
    expect(textOf(review)).toMatch(/^PASS .* 2 Services in prod\.\n.*verdict: dev \(1 finding\)/s);
    expect(review.findings).toMatchObject([
      { environments: ["dev"], isOutsideProduction: true, fails: false },
    ]);
    const sarif = JSON.stringify(checkSarif(review, "1.0.0", String));
    for (const text of [
      sarif,
      checkJunit(review, String),
      checkMarkdown(review),
      checkReport(review).text.join(),
    ])
      expect(text).toContain("if zone-b fails (in dev)");
    expect(sarif).not.toContain('"level":"error"');
    expect(textOf(review, true)).toContain("In      dev. It is not production");
  });

  it("leads with the environment that is called production, before those with unclear names", () => {
    const worse = { title: "worse", figures: figures({ untilRepair: true }) };
    const alpha = result([finding("web", { ...worse, line: 99 }), finding("cart", worse)]);
    expect(reviewed({ alpha, production: WEAK }).findings).toMatchObject([
      { title: WEAK.findings[0]?.title, environments: ["production", "alpha"] },
      { environments: ["alpha"] },
    ]);
  });

  it("starts with the values of production that no source uses", () => {
    const values = { ...omittedPath("chart/values-prod.yaml", "unused"), isOfProduction: true } as const;
    const { headline } = checkVerdict(reviewed({ main: result([], { unchecked: [values] }) }));
    expect(headline).toContain("chart/values-prod.yaml");
    expect(headline).toMatchSnapshot();
  });

  it("names an unchecked production before the environments with unclear names", () => {
    const missing = result([], { services: [], unchecked: [omittedPath("chart", "it is remote")] });
    const { headline } = checkVerdict(
      reviewed({ a: missing, b: missing, c: missing, main: WEAK, prod: missing }),
    );
    expect(headline).toMatch(/^Environments prod, a, b and 1 more were not checked/);
  });

  it("lists only the first unsafe changes after --fix, and says where all are with their questions", () => {
    const withheld = [1, 2, 3, 4, 5].map((line) =>
      finding("cart", { fix: { ...FIX, line, questions: ["Really?"] } }),
    );
    const textOf = (isPreview: boolean): string =>
      editedLines({ files: [], applied: [], withheld, isPreview }, 80).map(plainText).join(" ");
    expect(textOf(false)).toMatch(/5 unsafe changes\. Answer the questions that --diff prints.*and 2 more/);
    expect(textOf(true).match(/Really\?/g)).toHaveLength(5);
  });

  it("counts the changes that --fix leaves out for the same reason", () => {
    const fixes = [1, 2, 3].map((line) => ({ ...FIX, line, obstacle: "a.yaml is generated." }));
    const withheld = fixes.map((fix) => finding("cart", { fix }));
    const lines = editedLines({ files: [], applied: [], withheld }, 80).map(plainText);
    expect(lines.slice(-3, -1)).toEqual([
      "Left out 3 changes that --fix cannot apply:",
      "  3 changes to shop/cart: a.yaml is generated.",
    ]);
  });

  it("lists the edits of each workload together, and apart from those of another one in the same place", () => {
    const edited = (name: string, summary: string) =>
      finding(name, { fix: { ...FIX, file: "kustomization.yaml", line: 1, summary } });
    const applied = [edited("cart", "a probe"), edited("web", "a probe"), edited("cart", "a sleep")];
    expect(editedLines({ files: ["kustomization.yaml"], applied, withheld: [] }, 80).map(plainText)).toEqual([
      "Edited kustomization.yaml:",
      "  kustomization.yaml:1 (shop/cart): a probe, a sleep",
      "  kustomization.yaml:1 (shop/web): a probe",
      "",
    ]);
  });

  it("fails on a finding that production shares with a worse dev, and shows that of production", () => {
    const worse = result([finding("cart", { title: "worse", figures: figures({ untilRepair: true }) })]);
    expect(reviewed({ dev: worse, prod: WEAK })).toMatchObject({
      passed: false,
      findings: [{ title: WEAK.findings[0]?.title, environments: ["prod", "dev"], fails: true }],
    });
  });

  it("says first that production was not checked", () => {
    expect(checkVerdict(reviewed({ dev: result([]), prod: BROKEN }))).toMatchObject({
      status: "fail",
      headline: expect.stringMatching(/^Production was not checked/),
    });
    expect(checkVerdict(reviewed({ prod: BROKEN, tools: WEAK })).headline).toMatch(
      /^Environment prod was not checked: .* 1 of 2 Services in tools\.$/,
    );
    expect(checkVerdict(reviewed({ dev: BROKEN, prod: result([]) })).label).toBe("PASS");
  });

  it("keeps the fingerprints of an environment that is divided", () => {
    expect(reviewed({ main: WEAK, old: result([]) }).findings[0]).not.toHaveProperty("environmentIds");
    expect(reviewed({ eu: result([]), main: result([]), old: WEAK }).findings[0]?.environmentIds).toEqual([
      "single-replica:deployment/shop/cart@main",
    ]);
  });

  it("explains a stuck rollout within 60 lines, however many findings there are", () => {
    const many = RULE_NAMES.slice(0, 12).flatMap((rule, index) =>
      ["a", "b", "c"].map((name) =>
        finding(name, { rule, severity: index < 3 ? "critical" : "warning", fix: FIX }),
      ),
    );
    const stuck = finding("web", {
      rule: "rollout-stuck",
      severity: "warning",
      why: "The new pod finds no node.",
      figures: figures({ downSeconds: 0, neverEnds: true }),
    });
    const review = reviewed({ prod: result([...many, stuck]) });
    expect(review.findings.find(({ severity }) => severity === "warning")?.rule).toBe("rollout-stuck");
    expect(textOf(review)).toContain(stuck.why);
    expect(textOf(review).match(/^(CRITICAL|WARNING)/gm)).toHaveLength(13);
    expect(textOf(review).split("\n").length).toBeLessThanOrEqual(60);
  });
});

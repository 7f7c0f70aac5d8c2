/**
 * Checks that the generated parts of docs/reference are up to date with the code. `npm run docs` regenerates
 * them.
 */

import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { EXIT } from "../../src/app/cli/exit.ts";
import { METRICS } from "../../src/base/metrics/metric-table.ts";
import { SIMPLIFICATION_NAMES } from "../../src/base/simplification-names.ts";
import { RULE_NAMES } from "../../src/check/rules/list.ts";
import { builtInModelsReference } from "../../tools/docs/built-in-models.ts";
import { rulePage, ruleTable } from "../../tools/docs/check-rules.ts";
import { cliReference } from "../../tools/docs/cli-reference.ts";
import { failureKindsReference } from "../../tools/docs/failure-kinds.ts";
import {
  checkReference,
  etcdStudyReference,
  scenarioReference,
  studyReference,
} from "../../tools/docs/field-reference.ts";
import { withGenerated } from "../../tools/docs/markdown.ts";
import { boundReference, metricReference } from "../../tools/docs/metric-reference.ts";
import { OUTPUT_TABLES } from "../../tools/docs/output-reference.ts";
import { presetProcedures } from "../../tools/docs/procedures.ts";
import { PRODUCTS, productPage } from "../../tools/docs/products.ts";
import {
  doubtsReference,
  factsReference,
  fileNameOf,
  simplificationPage,
  simplificationsReference,
  simplifiedWarningsReference,
  warningsReference,
} from "../../tools/docs/simplifications.ts";

type Sections = Record<string, string>;

const PAGES: Record<string, () => Sections | Promise<Sections>> = {
  "cli.md": async () => ({ commands: await cliReference() }),
  ...Object.fromEntries([...scenarioReference()].map(([page, fields]) => [page, () => ({ fields })])),
  "study.md": () => ({ fields: studyReference() }),
  "etcd-study.md": () => ({ fields: etcdStudyReference() }),
  "check.md": () => ({ rules: ruleTable(), fields: checkReference() }),
  "failure-kinds.md": () => ({ kinds: failureKindsReference() }),
  "metrics.md": () => ({
    bounds: boundReference(),
    ...Object.fromEntries(Object.entries(METRICS).map(([kind, table]) => [kind, metricReference(table)])),
  }),
  ...OUTPUT_TABLES,
  "built-in-models.md": builtInModelsReference,
  "procedures.md": () => ({ procedures: presetProcedures() }),
  "simplifications.md": () => ({
    facts: factsReference(),
    doubts: doubtsReference(),
    simplifications: simplificationsReference(),
    warnings: warningsReference(),
    "simplified-warnings": simplifiedWarningsReference(),
  }),
};

const readPage = (page: string): string => readFileSync(`docs/reference/${page}`, "utf8");

describe("the reference", () => {
  it.each(Object.entries(PAGES))(
    "has an up-to-date %s (if not, run npm run docs)",
    async (page, generate) => {
      const updated = Object.entries(await generate()).reduce(
        (text, [name, section]) => withGenerated(text, name, section),
        readPage(page),
      );
      await expect(updated).toMatchFileSnapshot(`../../docs/reference/${page}`);
    },
  );

  it("has an up-to-date page for every rule of seatrial check, and for no other", async () => {
    const rules = RULE_NAMES;
    for (const rule of rules) await expect(rulePage(rule)).toMatchFileSnapshot(`../../docs/rules/${rule}.md`);
    expect(readdirSync("docs/rules").filter((page) => !rules.some((rule) => page === `${rule}.md`))).toEqual(
      [],
    );
  });

  it("has an up-to-date page for every product, and for no other", async () => {
    for (const product of PRODUCTS)
      await expect(productPage(product)).toMatchFileSnapshot(`../../docs/products/${product.name}.md`);
    const pages = PRODUCTS.map(({ name }) => `${name}.md`);
    expect(readdirSync("docs/products").filter((page) => !pages.includes(page))).toEqual([]);
  });

  it("has an up-to-date page for every simplification, and for no other", async () => {
    for (const name of SIMPLIFICATION_NAMES)
      await expect(simplificationPage(name)).toMatchFileSnapshot(
        `../../docs/simplifications/${fileNameOf(name)}.md`,
      );
    const pages = SIMPLIFICATION_NAMES.map((name) => `${fileNameOf(name)}.md`);
    expect(readdirSync("docs/simplifications").filter((page) => !pages.includes(page))).toEqual([]);
  });

  it("lists nested commands and their options, but no hidden alias", async () => {
    const text = await cliReference();
    expect(text).toContain("### seatrial import snapshot\n");
    expect(text).toContain("| `--reference-scan` |");
    expect(text).not.toMatch(/`--without-(zone|center)/);
  });

  it("describes a shared option once, and names it under the other commands", async () => {
    const text = await cliReference();
    expect(text.split("| `--warm-up <duration>` |")).toHaveLength(2);
    expect(text).toMatch(/`--warm-up`.* \| As for \[`seatrial run`\]/);
  });

  it("links to the scenario's page for shared fields, but not for an object that differs", () => {
    const text = etcdStudyReference();
    expect(text).toMatch(/`preVote`.*As in .*\(scenario-control-plane\.md#speccontrolplaneetcd\)/);
    expect(text).toContain("| `metrics` | [object](#specmetrics) |");
  });

  it("explains every exit code", () => {
    for (const code of Object.values(EXIT)) expect(readPage("cli.md")).toContain(`\n| ${code} | `);
  });
});

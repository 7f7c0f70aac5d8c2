/** Checks the EtcdStudy reference against the schema and the shipped studies, and compiles its example. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../src/kube/read/problems.js";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.js";
import { EVENT_KINDS } from "../../src/scenario/etcd-study/schema.js";
import { documentedValue } from "../../src/scenario/spellings.js";
import { shippedStudies } from "../../tools/digests/cases.mjs";
import { etcdStudyReference } from "../../tools/docs/field-reference.js";
import { memory } from "./support.js";

const FILE = "docs/reference/etcd-study.md";
const text = readFileSync(FILE, "utf8");
const GENERATED = "## All fields\n\n";

describe("docs/reference/etcd-study.md", () => {
  // The tables are generated from the schema. To update them, run `npx vitest run
  // test/scenario/etcd-docs.test.ts -u`.
  it("lists every field of the schema with its default", async () => {
    const start = text.indexOf(GENERATED) + GENERATED.length;
    await expect(`${text.slice(0, start)}${etcdStudyReference()}`).toMatchFileSnapshot(`../../${FILE}`);
  });

  it("opens with an example that compiles without warnings", () => {
    const example = /```yaml\n(# Question[\s\S]*?)```/.exec(text)?.[1] ?? "";
    const { study, problems } = loadEtcdStudy("study.yaml", memory({ "study.yaml": example }));
    expect(problems.list().map(formatProblem)).toEqual([]);
    expect(study?.cells.map(({ name }) => name)).toEqual([
      "electionTimeout=500ms",
      "electionTimeout=1s",
      "electionTimeout=2s",
    ]);
  });

  it("names every shipped study and every kind of event", () => {
    for (const name of shippedStudies("./"))
      expect(text).toContain(`[${name}](../../scenarios/${name}/scenario.yaml)`);
    const table = text.slice(text.indexOf("| kind | strikes |"), text.indexOf("A time is `at`"));
    for (const kind of EVENT_KINDS) expect(table).toContain(`\`${documentedValue(kind)}\``);
  });
});

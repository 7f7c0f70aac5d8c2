/** Checks the example and the table of events in the EtcdStudy reference. */

import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../src/scenario/etcd-study/etcd-study.ts";
import { EVENT_KINDS } from "../../src/scenario/etcd-study/schema.ts";
import { memory } from "./support.ts";

const text = readFileSync("docs/reference/etcd-study.md", "utf8");

describe("docs/reference/etcd-study.md", () => {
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

  it("describes every kind of event", () => {
    const table = /^\| Kind \| Target \| Effect \|\n(?:\|.*\n)+/m.exec(text)?.[0] ?? "";
    for (const kind of EVENT_KINDS) expect(table).toContain(`\`${kind}\``);
  });
});

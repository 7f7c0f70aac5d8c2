/**
 * Checks that the metrics, recovery stages, conditions and event kinds in a run's output are listed in
 * the reference of output files, or in the tables of the source code from which it is generated.
 */

import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { CAUSES, CONDITIONS } from "../../../src/base/metrics/conditions.ts";
import { METRICS } from "../../../src/base/metrics/metric-table.ts";
import { CAPACITY_STAGES, USER_STAGES } from "../../../src/base/metrics/recovery-breakdown.ts";
import { parseSubject } from "../../../src/base/metrics/subject.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { subjectPrefixes } from "../../../src/scenario/objectives.ts";
import { outputReference } from "../../docs/pages.ts";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const page = outputReference();

/** Returns the backquoted names in the first column of the table that has this heading. */
function names(heading: string): string[] {
  const from = page.indexOf(heading);
  expect(from, `the reference has the table ${heading}`).toBeGreaterThan(0);
  const table = page.slice(from).split("\n\n", 1)[0] ?? "";
  const rows = table.trimEnd().split("\n").slice(2);
  return rows.map((row) => /^\| `([^`]+)` \|/.exec(row)?.[1] ?? row);
}

/**
 * Simulates a run that produces most kinds of metric and event. It has user traffic and evictions, and a
 * centre that fails and returns. That centre hosts the leaders of etcd, the scheduler and the controller
 * manager.
 */
function richRun() {
  const file = `${root}scenarios/production-centre-lost/scenario.yaml`;
  const { compiled, problems } = loadScenario(file, fileSource(), {});
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined) throw new Error(JSON.stringify(problems.list()));
  return simulate(compiled.model, policy, 0, { events: true });
}

describe("the reference of output files", () => {
  const { metrics, events } = richRun();

  it("is based on a metric table that has the unit and the kind of subject of every value", () => {
    expect(metrics.length).toBeGreaterThan(30);
    for (const { metric, of, unit } of metrics) {
      const definition = METRICS.Scenario.find(metric);
      expect(definition?.unit, metric).toBe(unit);
      expect(definition && subjectPrefixes(definition), metric).toContain(parseSubject(of).kind);
    }
  });

  it("lists the recovery stages, conditions and causes with the descriptions from the source", () => {
    for (const [heading, descriptions] of [
      ["| Stage of `users` | Ends when |", USER_STAGES],
      ["| Stage of `capacity` | Ends when |", CAPACITY_STAGES],
      ["| Condition | What `amount` counts |", CONDITIONS],
      ["| Cause | Meaning |", CAUSES],
    ] as const) {
      expect(names(heading)).toEqual(Object.keys(descriptions));
      for (const [name, meaning] of Object.entries(descriptions))
        expect(page).toContain(`| \`${name}\` | ${meaning} |`);
    }
  });

  it("lists the kinds of event", () => {
    // These event kinds are documented but do not occur in this run, which has no manual actions or entry
    // points ("Door"), and removes no etcd members or nodes.
    const others = ["Actor", "Door", "Members", "Node/removed", "Primary", "Route"];
    const kinds = [...new Set([...events.map(({ kind }) => kind), ...others])].sort();
    expect(kinds).toEqual(names("| Kind | What happened | Subject | Detail |").sort());
  });
});

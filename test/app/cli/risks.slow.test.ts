/** Tests that no command passes by a lucky placement, and how each shows what the challenge found. */
import { afterAll, describe, expect, it } from "vitest";
import type { Summary } from "../../../src/report/summary/types.ts";
import { limitSamples } from "../../assessment/challenge/few-samples.ts";
import { HOST, rto, specOf, spread, textOf, ZONE } from "../../assessment/challenge/support.ts";
import { app } from "../../outages/company.ts";
import { prose, sentenceWith } from "../../printed-text.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(Number.POSITIVE_INFINITY, { afterHistory: 10 });

const WEB = "deployment/default/web";
const LOSS = { name: "loss", kind: "power", scope: { eachCentre: true } };

function write(name: string, price: number, pod: object, workload: object = {}, more: object = {}): string {
  const fields = { replications: 1, failures: [{ ...LOSS, at: "3m" }], objectives: [rto(WEB)], ...more };
  const spec = specOf(app("web", 2, { pod }), fields, workload, { a: 2, b: 2 });
  workspace.write(
    `${name}.yaml`,
    textOf(spec).replace("shop", name).replaceAll('"count"', `"price": ${price}, "count"`),
  );
  return `${name}.yaml`;
}

const SOFT = spread("web", HOST, "ScheduleAnyway");
const lucky = write("lucky", 1, SOFT);
const APART = { placement: [{ of: WEB, nodes: ["a-w-0", "b-w-0"] }] };
const placed = write("placed", 2, SOFT, APART);
const safe = write("safe", 3, spread("web", ZONE, "DoNotSchedule"));

describe("a comparison of layouts", () => {
  // The failures have no separateRuns, but the comparison runs them one by one.
  it("challenges each winner in turn, and has the same files from shards", async () => {
    const compare = (...args: string[]) => workspace.inProcess("compare", lucky, placed, safe, ...args);
    const { code, stdout } = await compare("--out", "whole");
    expect(prose(stdout)).toMatch(
      /^WARN Choose placed.* With placed, after .* tried only for lucky and placed\./,
    );
    expect(code).toBe(0);
    expect(workspace.read("whole/recovery.csv")).toMatch(/^placed,.*,true,,anyCentre,/m);
    expect(workspace.read("whole/recovery.csv")).not.toMatch(/^lucky,.*,true,,anyCentre,/m);
    expect(stdout).toMatch(/^placed ✓ .* at risk$/m);
    const [witness = ""] = /whole\/risks\/placed\S+/.exec(stdout) ?? [];
    expect((await workspace.inProcess("run", witness)).code).toBe(1);

    for (const part of [1, 2]) await compare("--shard", `${part}/2`, "--out", `parts/shard-${part}-of-2`);
    expect((await workspace.inProcess("merge", "parts", "--out", "merged", "--fail-on-risk")).code).toBe(1);
    expect(workspace.allTexts("merged")).toEqual(workspace.allTexts("whole"));
  });

  it("challenges a failure with two times, which a witness cannot reduce to one", async () => {
    const more = {
      failures: [{ ...LOSS, at: ["3m", "9m"], for: "5m" }],
      horizon: "16m",
      objectives: [rto(WEB, { under: ["loss/centre-a", "loss/centre-b"] })],
    };
    const files = [write("soft", 1, SOFT, {}, more), write("apart", 2, SOFT, APART, more)];
    const { code, stdout } = await workspace.inProcess(
      "compare",
      ...files,
      "--fail-on-risk",
      "--out",
      "twice",
    );
    expect(prose(stdout)).toMatch(/^WARN Choose apart.* With apart, after .* can be in centre/);
    expect(prose(stdout)).not.toMatch(/Not challenged|tried only for/);
    expect(code).toBe(1);
    const [witness = ""] = /twice\/risks\/apart\S+/.exec(stdout) ?? [];
    expect((await workspace.inProcess("run", witness)).code).toBe(1);
  });

  async function compareWith(failure: object, warmUp = "2m"): Promise<string> {
    const failures = [{ at: "3m" }, failure].map((times) => ({
      kind: "power",
      scope: { centre: "a" },
      ...times,
    }));
    const pod = spread("web", ZONE, "DoNotSchedule", { matchLabelKeys: ["pod-template-hash"] });
    const files = [1, 2].map((price) => write(`price-${price}`, price, pod, {}, { failures, warmUp }));
    return (await workspace.inProcess("compare", ...files, "--out", "prices")).stdout;
  }

  it("says that it tried no other placements for a failure with random times", async () => {
    const text = await compareWith({ timeToFailure: { uniform: { min: "3m", max: "4m" } } });
    expect(sentenceWith(text, "random times")).toMatchSnapshot();
  });

  it("does not say that an objective is met if its Service was down before one of the failures", async () => {
    const text = await compareWith({ at: "1s" }, "0s");
    expect(prose(text)).toContain("already down");
    expect(prose(text)).not.toMatch(/^PASS|it meets/);
  });
});

describe("a scenario whose own runs are lucky", () => {
  it.each(["run", "compare"])("refuses --fail-on-risk in %s without the challenge", async (command) => {
    const { code, stderr } = await workspace.inProcess(command, lucky, "--fail-on-risk", "--no-challenge");
    expect([code, stderr]).toEqual([2, expect.stringContaining("'--fail-on-risk'")]);
  });

  it("keeps the chosen run out of means and replays, and credits no change with luck", async () => {
    const file = write("fixable", 1, SOFT, {}, { failures: [{ ...LOSS, at: "3m", separateRuns: true }] });
    const { stdout } = await workspace.inProcess("run", file, "--try-fixes", "--json", "--out", "fixes");
    const { improvements, placements, worstRun, causes } = (JSON.parse(stdout) as { answer: Summary }).answer;
    expect(worstRun).toMatchObject({ isChosen: true, command: null });
    expect(placements?.risks.map(({ witness }) => Object.keys(witness))).toEqual([["file"]]);
    expect(causes[0]).toMatchObject({ hasSimulatedFix: true, remedy: "", failedRequests: 0 });
    expect(improvements?.missed).toBe(2);
    const sufficient = improvements?.helpful.filter(({ missed }) => missed === 0) ?? [];
    expect(sufficient).not.toEqual([]);
    for (const { changes } of sufficient) expect(changes.join()).toMatch(/zone|toleration/i);
  });
});

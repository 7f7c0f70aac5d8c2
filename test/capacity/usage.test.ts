/** Tests the percentile of measured use, and what a plan says that it saves. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { measuredUse, samplesNeeded } from "../../src/capacity/percentile.ts";
import type { PodUsage } from "../../src/kube/read/usage.ts";
import { ROOT, Workspace } from "../app/cli/harness.ts";
import { sentencesWith } from "../printed-text.ts";

function pod(name: string, samples: readonly number[]): PodUsage {
  return {
    namespace: "shop",
    pod: name,
    resource: "cpu",
    amount: Math.max(...samples),
    samples,
    times: [...samples.keys()],
    file: "cpu.csv",
  };
}

const steady = (count: number, value: number): number[] => Array<number>(count).fill(value);
const pods = (count: number, samples: readonly number[]): PodUsage[] =>
  Array.from({ length: count }, (_, index) => pod(`web-${index}`, samples));

describe("the 95th percentile", () => {
  it.each<[string, PodUsage[], number]>([
    [
      "interpolates as a spreadsheet does",
      [
        pod(
          "a",
          Array.from({ length: 100 }, (_, at) => 100 - at),
        ),
      ],
      95.05,
    ],
    ["is that of one busy pod among idle ones", [pod("a", steady(21, 4)), ...pods(30, steady(21, 1))], 4],
    ["joins the files of one pod", [pod("a", [9, ...steady(10, 1)]), pod("a", steady(10, 1))], 1],
    ["is not decided by one short-lived pod", [pod("a", steady(21, 1)), pod("b", [9, 1])], 1],
    ["counts many short-lived pods as one", [pod("a", steady(21, 1)), ...pods(10, [3, 3])], 3],
    ["is the peak if each pod has one sample", [pod("a", [9]), ...pods(40, [1])], 9],
  ])("%s", (_, usage, use) => {
    expect(measuredUse(usage, 95).use).toBeCloseTo(use);
  });

  it("needs 20 samples, and others as many as leave one above them", () => {
    expect([50, 95, 99, 99.9, 100].map(samplesNeeded)).toEqual([2, 20, 100, 1000, 1]);
  });

  it("shows a spike only if the peak is over 1.5 times as high", () => {
    const withPeak = (peak: number) => measuredUse([pod("a", [peak, ...steady(20, 2)])], undefined);
    expect(withPeak(3)).toEqual({ use: 3, peak: 3, samples: 21 });
    expect(withPeak(3.1)).toEqual({ use: 3.1, peak: 3.1, samples: 21, withoutSpikes: 2 });
  });
});

describe("a plan for measured use", () => {
  /** 48 pods of 1 CPU and 1Gi. A node has 8 CPUs and 32Gi, and costs 292 a month. */
  const BUDGET = readFileSync(join(ROOT, "docs/examples/budget.yaml"), "utf8");
  const workspace = new Workspace();
  afterAll(() => workspace.remove());
  const table = (peak: number, usual: number): string =>
    `Time,shop/web-0\n${[peak, ...steady(20, usual)].map((value, at) => `${1772438400 + at},${value}\n`).join("")}`;
  workspace.write("cpu.csv", table(2, 0.5));
  workspace.write("memory.csv", table(2 ** 30, 2 ** 28));
  workspace.write("top.txt", "shop web-0 250m 2Gi\nshop agent-x 50m 1Mi\nshop gone-0 1 1Mi\n");

  async function plan(flags: string, scenario = BUDGET) {
    workspace.write("in.yaml", scenario);
    const command = `plan in.yaml --workers 0 --out out --no-simulate --currency USD ${flags}`;
    const { code, stdout, stderr } = await workspace.inFolder(...command.split(" "));
    return { code, stderr, text: stdout.replace(/\s+/g, " ") };
  }

  it("sizes CPU by the percentile and memory by its peak, and writes what that saves", async () => {
    const { text } = await plan("--usage cpu.csv memory.csv --percentile 95");
    expect(text).toContain("take 6 nodes ($1,752 a month); this plan has 3 fewer and saves $876.");
    expect(text).toContain("shop/web 48 1 0.5 24 1Gi 1Gi 0Mi");
    expect(text).toContain("shop/web (peak 1Gi, p95 256Mi)");
    expect(sentencesWith(text, "p95 256Mi")).toMatchSnapshot();
    expect(workspace.read("out/usage.csv").split("\n")[1]).toBe(
      `shop/web,Deployment,48,1,0.5,2,0.5,24,21,${steady(4, 2 ** 30)},0,21`,
    );
    expect(JSON.parse(workspace.read("out/plan.json")).usage).toMatchObject({
      percentile: 95,
      workloads: [{ workload: "shop/web", cpu: { request: 1, use: 0.5 }, saving: { cpu: 24, memory: 0 } }],
    });
    await plan("--sizes");
    expect(workspace.has("out/usage.csv")).toBe(false);
  });

  it("is for the peak by default, and says that a spike raises the request", async () => {
    const { text } = await plan("--usage cpu.csv");
    expect(sentencesWith(text, "holds only if")).toMatchSnapshot();
    expect(text).toContain("this plan has 6 more and costs $1,752 more.");
    expect(text).toContain("(peak 2, p95 0.5). --percentile 95 leaves them out.");
    expect(text).toContain("shop/web 48 1 2 -48 - - -");
  });

  it("says that one kubectl top has too few samples, and counts a DaemonSet on each node", async () => {
    const spec = "{ containers: [{ name: c, image: i, resources: { requests: { cpu: 100m } } }] }";
    const agent = `      - { apiVersion: apps/v1, kind: DaemonSet, metadata: { name: agent, namespace: shop }, spec: { selector: { matchLabels: { a: b } }, template: { metadata: { labels: { a: b } }, spec: ${spec} } } }\n`;
    const { text } = await plan("--usage top.txt --percentile p95", BUDGET + agent);
    expect(sentencesWith(text, "samples")).toEqual([expect.stringMatching(/p95.* 20 .*shop\/web/)]);
    expect(sentencesWith(text, "samples")).toMatchSnapshot();
    expect(text).toContain("shop/web 48 1 0.25 36 1Gi 2Gi -48Gi shop/agent 12 0.1 0.05 0.6");
    expect(JSON.parse(workspace.read("out/plan.json")).usage.unknownPods).toEqual(["shop/gone-0"]);
  });

  it("compares all months of a plan by month", async () => {
    workspace.write("forecast.csv", "month,load\n0,1\n1,4\n2,8\n");
    const { text } = await plan("--usage cpu.csv --percentile 95 --forecast forecast.csv");
    // The requests take 24 and 48 nodes, and the use half as many.
    expect(text).toContain("up to 48 nodes ($21,024 in 2 months); this plan has 24 fewer and saves $10,512.");
  });

  it.each([
    ["--percentile 95", "--percentile: expected --usage too"],
    ["--usage cpu.csv --percentile 0.95", "expected a number from 50 to 100, such as 95, got 0.95"],
  ])("refuses %s", async (flags, message) => {
    expect(await plan(flags)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

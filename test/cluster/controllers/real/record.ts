/**
 * Records stories.txt and budgets.txt from a real control plane (kube-apiserver, kube-controller-manager and
 * kube-scheduler) that has no nodes. With WORD, only the cases whose line contains it are recorded again.
 *
 *     kubectl proxy --port 8001 &
 *     npx jiti test/cluster/controllers/real/record.ts http://127.0.0.1:8001 [WORD]
 */
import { readFileSync, writeFileSync } from "node:fs";
import { readBudgetCases, writeBudgetAnswers } from "./budgets.ts";
import { FakeKubelets } from "./fake-kubelets.ts";
import { recordBudget } from "./real-budget.ts";
import { RealControlPlane } from "./real-control-plane.ts";
import { readStories, runStory, STORIES } from "./stories.ts";

const NODES = 4;
/** The number of cases that are recorded in parallel. With more, the cases would delay each other. */
const AT_A_TIME = 4;

const [, , server, word = ""] = process.argv;
if (server === undefined) throw new Error("usage: record.ts URL");
const nodes = new FakeKubelets(server, NODES);
await nodes.start();
const stories = readStories().filter(({ line }) => line.includes(word));
const recorded = new Map(readStories().map((story) => [story.line, story.recorded]));

async function recordStories(): Promise<void> {
  for (let story = stories.shift(); story !== undefined; story = stories.shift()) {
    const controlPlane = new RealControlPlane(
      server ?? "",
      nodes,
      `story-${stories.length}-${Date.now()}`,
      story.manifest,
    );
    recorded.set(story.line, await runStory(controlPlane, story));
    await controlPlane.remove();
  }
}

await Promise.all(Array.from({ length: AT_A_TIME }, recordStories));
const answers = new Map(readBudgetCases().map((one) => [one.line, one.answer]));
const cases = readBudgetCases().filter(({ line }) => line.includes(word));
async function recordBudgets(): Promise<void> {
  for (let one = cases.shift(); one !== undefined; one = cases.shift()) {
    answers.set(
      one.line,
      await recordBudget(server ?? "", nodes, `budget-${cases.length}-${Date.now()}`, one),
    );
  }
}
await Promise.all(Array.from({ length: AT_A_TIME }, recordBudgets));
writeBudgetAnswers(answers);
await nodes.stop();
const lines = readFileSync(STORIES, "utf8")
  .split("\n")
  .filter((line) => !line.startsWith("  "))
  .flatMap((line) => [line, ...(recorded.get(line) ?? []).map((one) => `  ${one}`)]);
writeFileSync(STORIES, lines.join("\n"));
process.exit();

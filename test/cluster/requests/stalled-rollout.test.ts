/** A rollout of a version that fails its readiness probe begins at 2m, and then the last healthy pod is taken. */
import { expect, it } from "vitest";
import { rankCauses } from "../../../src/report/causes.ts";
import { type App, app, run } from "./runs.ts";

const NO_SURGE = { deployment: "strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }" };

function causesOf(web: App, kind?: string) {
  const failure = kind ? `{ kind: ${kind}, scope: { nodeOf: deployment/default/web }, at: 4m }` : "";
  const result = run({
    objects: app("web", web),
    workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { ready: false } }]"],
    spec: ["controlPlane: { managed: true }", `failures: [${failure}]`],
    horizon: "12m",
  });
  return rankCauses([result]).filter(({ matters }) => matters);
}

it.each([
  ["drain", "drain", /PodDisruptionBudget/],
  ["power", "allReplicasLost", /at least 2 replicas/],
])("blames a %s failure alone if the broken pod is a surge pod", (failure, kind, remedy) => {
  expect(causesOf({ replicas: 1 }, failure)).toMatchObject([{ kind, remedy: expect.stringMatching(remedy) }]);
});

it.each([
  ["a drain", NO_SURGE, "drain", /rollout undo; .*PodDisruptionBudget/],
  ["a node failure", NO_SURGE, "power", /rollout undo\.$/],
  ["the update strategy", { deployment: "strategy: { type: Recreate }" }, undefined, /undo; .*RollingUpdate/],
])("advises a rollback, and gives %s as the reason", (_, web, failure, remedy) => {
  const cause = causesOf(web, failure).find(({ kind }) => kind === "brokenVersion");
  expect(cause?.sentence).toMatchSnapshot();
  expect(cause?.remedy).toMatch(remedy);
  expect(cause?.setting).toBe(failure ? "image" : "strategy");
});

it("advises a readinessProbe if the broken pods became Ready", () => {
  expect(causesOf({ container: "" })).toMatchObject([{ kind: "brokenVersion", setting: "readinessProbe" }]);
});

/** Changes that can harm production must ask their owner. */
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { type Asked, candidatesIn } from "./situations.ts";
import { type Design, pool, scenarioOf, WEB, workload } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const MIB = 2 ** 20;
const CAPACITY_TYPE = "karpenter.sh/capacity-type";

async function changeOf(design: Design, asked: Omit<Asked, "subject">) {
  const { candidates } = await candidatesIn(workspace, scenarioOf(design), { subject: WEB, ...asked });
  return candidates[0]?.candidate.shown()[0];
}

it("asks before it sets a limit below the use that a run has shown", async () => {
  const holder = { requestBytes: 0, usedBytes: 800 * MIB };
  const root = { kind: "shortage", resource: "memory", holder } as const;
  const change = await changeOf({ objects: [workload("web", 2)] }, { fix: "resourceLimit", root });
  expect(change?.questions).toMatchObject([{ text: expect.stringContaining("less than 400Mi of memory") }]);
});

it("asks whether the requests that it assumes are right", async () => {
  const change = await changeOf({ objects: [workload("web", 2)] }, { fix: "missingRequests" });
  expect(change?.questions).toMatchObject([{ text: expect.stringContaining("128Mi of memory") }]);
});

it.each([
  [
    { operator: "In", values: ["spot"] },
    { isKept: false, questions: 1 },
  ],
  [
    { operator: "NotIn", values: ["reserved"] },
    { isKept: true, questions: 0 },
  ],
])("moves pods with the nodeAffinity %j to on-demand nodes: %j", async (rule, expected) => {
  const expression = { key: CAPACITY_TYPE, ...rule };
  const required = { nodeSelectorTerms: [{ matchExpressions: [expression] }] };
  const pod = { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } };
  const zones = { a: [pool("spot", 1, { labels: { [CAPACITY_TYPE]: "spot" } }), pool("w", 1)] };
  const change = await changeOf({ objects: [workload("web", 1, { pod })], zones }, { fix: "onDemand" });
  expect({
    isKept: JSON.stringify(change?.edits).includes(JSON.stringify(expression)),
    questions: change?.questions?.length,
  }).toEqual(expected);
});

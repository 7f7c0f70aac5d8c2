/** No comparison recommends a candidate that breaks a required isolation rule over one that keeps it. */

import { readFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { nodePool, workloadOf, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const RULE = { name: "one-a-node", of: "deployment/default/web", apart: "node" };
const PACKED = { name: "packed", plugin: "BestFit" };
const UNRULED = { ...PACKED, name: "unruled", without: ["isolation"] };

/** Without the rule, the policy puts both pods on one node. */
function scenarioWith(policies: readonly object[], spec: object = {}, nodeCount = 2): string {
  const pools = { a: [nodePool("web", nodeCount, { price: 1 })], b: [nodePool("spare", 0, { price: 1 })] };
  return writeScenario(workspace, pools, [workloadOf("web", 2)], { isolation: [RULE], policies, ...spec });
}

async function answerOf(...args: string[]) {
  const { json, stdout, stderr } = await workspace.withJson(args);
  expect(json, stderr).toBeDefined();
  return { ...(json as { answer: { choice: unknown } }).answer, screen: stdout };
}

describe("a required isolation rule", () => {
  const studyOf = (policies: readonly object[], spec: object = {}): string =>
    workspace.write(
      "study.yaml",
      JSON.stringify({
        apiVersion: "seatrial.dev/v1alpha1",
        kind: "Study",
        metadata: { name: "packing" },
        spec: {
          base: scenarioWith(policies),
          replications: 3,
          primary: { metric: "nodesUsed" },
          vary: { "spec.horizon": ["2m"] },
          ...spec,
        },
      }),
    );

  it.each([{}, { objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }] }])(
    "rules out the variant with the best metric, in a study with %j",
    async (spec) => {
      const { choice, screen } = await answerOf("run", studyOf([UNRULED, PACKED], spec));
      expect(choice).toEqual({ chosen: [expect.stringContaining("packed")], passes: true });
      expect(screen).toContain(RULE.name);
    },
  );

  it("is named if every variant breaks it", async () => {
    const { choice, screen } = await answerOf("run", studyOf([UNRULED, { ...UNRULED, name: "again" }]));
    expect(choice).toMatchObject({ passes: true });
    expect(screen).toContain(RULE.name);
  });

  it("rules out the cheaper layout", async () => {
    const spec = {
      horizon: "10m",
      failures: [{ name: "link", kind: "linkDown", scope: { eachLink: true }, at: "2m" }],
      objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
    };
    const layout = (name: string, policy: object, nodeCount: number): string => {
      const text = readFileSync(scenarioWith([policy], spec, nodeCount), "utf8");
      return workspace.write(`${name}.yaml`, text.replace('"small"', `"${name}"`));
    };
    const { choice, screen } = await answerOf("compare", layout("one", UNRULED, 2), layout("two", PACKED, 3));
    expect(choice).toEqual({ chosen: ["two"], passes: true });
    expect(screen).toContain(RULE.name);
  });
});

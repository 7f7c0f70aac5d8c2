/** Tests what `initScenario` says about the scenario that it writes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { initScenario } from "../../../src/experiments/import/init.js";
import { application } from "../../check/fixes/applications.js";

const NODE_POOL = `apiVersion: karpenter.sh/v1
kind: NodePool
metadata: { name: main }
spec: { template: { spec: { requirements: [], nodeClassRef: { group: karpenter.k8s.aws } } } }
`;

it("does not count the nodes that a NodePool may launch later", async () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-init-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "app.yaml");
  writeFileSync(file, `${application("web")}\n---\n${NODE_POOL}`);
  const { nodes, assumptions } = await initScenario([file], { out: join(folder, "out"), warn: () => {} });
  expect(assumptions.map(({ text }) => text)).toContain(`${nodes} nodes in 3 zones`);
});

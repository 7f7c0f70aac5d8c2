/** More nodes can place worse. Here, 2 nodes fail only the simulation, and 3 fail only the placement. */

import { afterAll, expect, it, vi } from "vitest";
import { type Proof, Verifier } from "../../src/capacity/verifier.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { Workspace } from "../app/cli/harness.ts";
import { partly } from "../hand-made.ts";
import { sentencesWith } from "../printed-text.ts";
import { nodePool, workloadOf, writeScenario } from "../small-scenario.ts";

const workspace = new Workspace();
afterAll(() => {
  vi.restoreAllMocks();
  workspace.remove();
});

it.each([
  [9, "PASS"],
  [3, "FAIL"],
])("a month whose placement fails from 3 nodes, unless it may have 4 of %i, gives %s", async (max, label) => {
  const left = [{ pod: "default/web-0", message: "Insufficient cpu" }];
  vi.spyOn(PlanCluster.prototype, "answer").mockImplementation(({ "a/web": count = 2 }) =>
    count === 3 || count > max
      ? { fits: false, lost: undefined, left }
      : { fits: true, lost: undefined, left: [] },
  );
  vi.spyOn(Verifier.prototype, "verify").mockImplementation(async (counts) => {
    const proof = partly<Proof>({ counts, met: counts["a/web"] !== 2, expected: true, left });
    return { proofs: [proof], otherSeeds: 0, setAside: [], outagesAsToday: [] };
  });
  const file = writeScenario(workspace, { a: [nodePool("web", 2)] }, [workloadOf("web", 6)], {});
  const { stdout, stderr } = await workspace.inProcess(
    "plan",
    file,
    ..."--months 1 --growth 1% --workers 0 --out out".split(" "),
  );
  expect(stdout.split(" ")[0], stderr).toBe(label);
  expect(sentencesWith(stdout, label)).toMatchSnapshot();
});

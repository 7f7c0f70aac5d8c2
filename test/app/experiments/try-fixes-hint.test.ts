import { afterAll, expect, it } from "vitest";
import { scenarioText } from "../../cluster/applications/harness.ts";
import { DB, probed } from "../../scenario/applications/stores.ts";
import { writeScenario } from "../../small-scenario.ts";
import { Workspace } from "../cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

it("suggests --try-fixes for a scenario that has only steps, and finds the change that it advised", async () => {
  const fields = {
    replications: 1,
    actors: [{ name: "restart", at: "130s", do: [{ deletePods: { of: DB } }] }],
    objectives: [{ metric: "availability", atLeast: "80%" }],
  };
  const { spec } = JSON.parse(
    scenarioText(probed("etcd:3.6", [], "etcdctl endpoint health"), fields, ["db"]),
  );
  const file = writeScenario(workspace, {}, [], spec);
  const { stdout } = await workspace.inFolder("run", file);
  expect(stdout).toMatch(/^FAIL.*^Try:/ms);
  expect(stdout).toMatch(/podManagementPolicy: Parallel.*--try-fixes/s);
  expect((await workspace.inFolder("run", file, "--try-fixes")).stdout).toMatch(
    /^ {2}1\. db: podManagementPolicy.*Parallel/m,
  );
});

/** Tests that the pods of an updated DaemonSet are preempted first, in a rehearsal and in a run. */
import { expect, it } from "vitest";
import { MINUTE } from "../../src/base/units/time.ts";
import { preemptedDaemons } from "../../src/placement/sampling/daemon-updates.ts";
import { canHave, HISTORIES } from "../../src/placement/sampling/histories.ts";
import { specOf, textOf } from "../assessment/challenge/support.ts";
import { clusterOf, compiledOf } from "../cluster/scenarios.ts";
import { daemonDesign, HIGH } from "./history-designs.ts";
import { start } from "./started.ts";

const LOGS = "daemonset/default/logs";
const NODES = { a: 1, b: 1 };

it("rehearses the update only if a DaemonSet can be preempted", () => {
  const rehearsal = start(daemonDesign(), NODES).placedOn("a-w-0", "b-w-0");
  expect(canHave("daemonUpdate", rehearsal)).toBe(true);
  HISTORIES.daemonUpdate(rehearsal, 0);
  expect(preemptedDaemons(rehearsal, { nodes: ["a-w-0"] })).toEqual([{ workload: LOGS, count: 1 }]);
  expect(preemptedDaemons(rehearsal, { nodes: ["b-w-0"] })).toEqual([]);
  expect(canHave("daemonUpdate", start(daemonDesign(HIGH), NODES).placedOn("a-w-0", "b-w-0"))).toBe(false);
});

it.each([
  ["deployment/default/worker", []],
  [LOGS, [{ of: LOGS, updated: true }]],
])("leaves a pod of %s Pending in a run", (victim, entries) => {
  const placement = [{ of: "deployment/default/search", nodes: ["a-w-0"], exact: true }, ...entries];
  // The pod of worker starts after that of logs.
  const rollouts = [{ at: "30s", deployment: "default/worker", change: "template" }];
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "2m" }];
  const { cluster } = clusterOf(
    compiledOf(textOf(specOf(daemonDesign(), { failures }, { placement, rollouts }, NODES))),
  );
  cluster.sim.run(10 * MINUTE);
  expect([...cluster.store.livePods].flatMap(({ node, workload }) => (node < 0 ? workload : []))).toEqual([
    victim,
  ]);
});

it.each([
  [
    "updated for a Deployment",
    {},
    { placement: [{ of: "deployment/worker", updated: true }] },
    /a DaemonSet/,
  ],
  [
    "the restart of a Job",
    { actors: [{ name: "ops", at: "3m", do: [{ rolloutRestart: "job/none" }] }] },
    {},
    /rolloutRestart/,
  ],
])("rejects %s", (_, spec, workload, message) => {
  expect(() => compiledOf(textOf(specOf(daemonDesign(), spec, workload, NODES)))).toThrow(message);
});

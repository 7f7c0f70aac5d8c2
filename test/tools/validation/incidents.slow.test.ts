import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { checkIncident } from "../../../tools/validation/incidents/compare.ts";
import { outcomeOf } from "../../../tools/validation/incidents/outcome.ts";
import { readIncident } from "../../../tools/validation/incidents/recording.ts";
import { incidentScenario } from "../../../tools/validation/incidents/setup.ts";

const incident = (name: string) =>
  readIncident(fileURLToPath(new URL(`../../../tools/recordings/incidents-1.34/${name}`, import.meta.url)));

// In d, ties between nodes decide why a pod stays Pending, so it needs the tool's default number of runs.
it.each([
  ["b", 9],
  ["d", 30],
])(
  "predicts incident %s from its snapshot in %d runs",
  (name, runs) => {
    const checks = checkIncident(incident(name), runs);
    expect(checks.filter(({ group }) => group === "fate").length).toBeGreaterThan(13);
    expect(checks.filter(({ verdict }) => verdict === "FAILED")).toEqual([]);
  },
  120_000,
);

it("fails if the prediction is for another node", () => {
  const { truth, ...rest } = incident("b");
  const actions = truth.actions.map((action) =>
    action.nodes ? { ...action, nodes: ["worker-01"] } : action,
  );
  const checks = checkIncident({ ...rest, truth: { ...truth, actions } }, 1);
  expect(checks.find(({ subject }) => subject === "tools/wiki")).toMatchObject({
    group: "fate",
    verdict: "FAILED",
  });
}, 120_000);

it("injects the loss of a zone, whose nodes are tainted 10 s apart and keep their StatefulSet pods", () => {
  const actions = [{ at: 0, what: "the zone eu-central-1a loses its power" }];
  const { model, policies } = incidentScenario(incident("d").snapshot, actions, 600);
  const [outcome] = policies.map((policy) =>
    outcomeOf(simulate(model, policy, 0, { events: true }), model, 600),
  );
  const tainted = [...(outcome?.taintedAt.values() ?? [])].sort((a, b) => a - b);
  expect(tainted.slice(1).map((at, nth) => Math.round(at - (tainted[nth] ?? 0)))).toEqual([10, 10]);
  for (const name of ["db/mongo", "db/keeper"])
    expect(outcome?.workloads.get(name)).toMatchObject({
      fewestServing: 2,
      allBackAt: undefined,
      pending: [],
    });
}, 120_000);

import { afterAll, describe, expect, it } from "vitest";
import { scenarioOf } from "../../../src/capacity/designs/design-scenario.ts";
import { placedSteps } from "../../../src/scenario/designs/placed-steps.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { CITY, rto, searchOf, TIMES } from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const standby = { centres: ["far"], lag: "5s" };
const lossOf = (location: string) => ({ location, centres: location === "city" ? ["a", "b"] : [location] });

function searchWith(entry: object, actors: readonly object[] = []) {
  const external = [{ name: "db", centres: ["a", "b"], failover: "60s", ...entry }];
  return searchOf(workspace, {
    objectives: [rto("1h", CITY)],
    layouts: { times: TIMES },
    spec: { external, actors },
  });
}

describe("a store outside the cluster in a design", () => {
  it.each([
    [{ standby }, "city", ["fence", "promoteReplica"]],
    [{ standby }, "a", []],
    [{ standby }, "far", []],
    [{}, "city", []],
    [{ witness: "a" }, "a", ["fence", "forceQuorum"]],
    [{ witness: "far" }, "a", []],
    [{ preset: "rds-multi-az", standby }, "city", ["fence", "promoteReplica"]],
    [{ election: "none" }, "a", ["fence", "promoteReplica"]],
    [{ replication: { mode: "sync" } }, "b", ["relaxReplication"]],
  ])("with %j gets for the loss of %s the steps %j", async (entry, location, expected) => {
    const { basis } = await searchWith(entry);
    const steps = placedSteps(lossOf(location), basis).flatMap((part) => part.steps);
    expect(steps.map((step) => Object.keys(step)[0])).toEqual(expected);
  });

  it("declares a class that names its zones, so that no design passes without its replicas", async () => {
    const { basis, goal, search } = await searchWith({});
    const storage = [
      {
        of: "storageclass/px",
        className: "px",
        cluster: 0,
        isShared: false,
        access: "anywhere",
        workloads: [],
      },
    ] as const;
    const withClass = { ...basis, model: { ...basis.model, storage } };
    for (const design of search.designs.slice(1))
      expect(scenarioOf(design, { standing: {}, added: {} }, withClass, goal).spec.storage).toEqual([
        { class: "px" },
      ]);
  });

  it("keeps its places and the user's steps", async () => {
    const step = { promoteReplica: { of: "external/db", in: "remote" }, duration: "17m" };
    const runbook = {
      name: "dr",
      when: { unreachable: { location: "city", for: "1m" } },
      after: "5m",
      do: [step],
    };
    const { basis, goal, search } = await searchWith({ standby }, [runbook]);
    for (const design of search.designs) {
      const { external, actors = [] } = scenarioOf(design, { standing: {}, added: {} }, basis, goal).spec;
      expect(external).toEqual(basis.opened.parsed.scenario.spec.external);
      if (design.layout !== "homeOnly" && design.layout !== "witness")
        expect(actors.flatMap((actor) => actor.do)).toContainEqual(step);
    }
  });
});

/** Compares a run that credits no runbook with the reference, which does. */
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { app, company } from "../../outages/company.ts";

const DB = "statefulset/default/db";

function runsOf(repair: object) {
  const { model, policies } = company(
    1,
    app("db", 2, { kind: "StatefulSet" }),
    {
      horizon: "8m",
      controlPlane: { managed: true },
      applications: { rules: [{ of: DB, serves: "primary", election: "none" }] },
      actors: [
        {
          name: "promote",
          when: { unreachable: { location: "a", for: "0s" } },
          after: "1m",
          do: [{ promoteReplica: { of: DB, in: "b" } }],
        },
      ],
      failures: [{ name: "lost", kind: "power", scope: { centre: "a" }, at: "90s", ...repair }],
    },
    { placement: [{ of: DB, nodes: ["a-w-0", "b-w-0"], primaryOn: ["a-w-0"] }] },
  );
  const policy = present(policies[0], "a scenario has a policy");
  return [simulate(model, policy, 0, { runbookCredit: false }), simulate(model, policy, 0)] as const;
}

it("has the same metrics and causes, and does not say which runbook helped", () => {
  const [skipped, { metrics, causes, outages, digest, facts }] = runsOf({});
  expect(facts?.endedByRunbooks?.map(({ of }) => of)).toContain("service/default/db");
  expect(skipped).toMatchObject({ metrics, causes, outages, digest });
  expect(skipped.facts?.endedByRunbooks).toBeUndefined();
});

it("credits the runbook anyway if the outage may have waited for a repair", () => {
  const [skipped, reference] = runsOf({ for: "5m" });
  expect(reference.facts?.endedByRunbooks).not.toEqual([]);
  expect(skipped).toEqual(reference);
});

/**
 * Law 9 for inferred calls. Services name each other at random, also in cycles, and several have users. One has a single pod,
 * so the objective of `s0` is in doubt exactly if a chain of names leads from `s0` to that one.
 */

import { RandomStreams, shuffled } from "../../src/engine/random.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { resultOf, specOf, spread, ZONE } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";
import { pod } from "../scenario/evidence/objects.ts";
import { STARTS_IN_A } from "../simplifications/simplification-cases.ts";
import { type Finding, testLaw } from "./law.ts";

const SERVICES = ["s0", "s1", "s2", "s3", "s4"];
const SINGLE = "s4";

// The single pod starts in the centre that is lost, so no other placement is needed.
limitSamples(1);

testLaw("the order of the manifests does not change which calls are in doubt", {
  seeds: [1, 2, 3, 4, 5, 6],
  decidedFractionMin: 0.4,
  check,
});

async function check(seed: number): Promise<Finding> {
  const random = new RandomStreams(`${seed}`).stream("calls");
  const callees = new Map(
    SERVICES.map((name) => [name, SERVICES.filter((other) => other !== name && random.below(5) < 2)]),
  );
  const frontEnds = SERVICES.filter((name) => name === "s0" || (name !== SINGLE && random.below(2) === 0));
  const reached = new Set(["s0"]);
  for (const name of reached) for (const callee of callees.get(name) ?? []) reached.add(callee);
  const expected = reached.has(SINGLE) ? "doubt" : "pass";

  const order = shuffled(SERVICES, random);
  const violations = [];
  for (const names of [order, order.toReversed()]) {
    const { answer } = await resultOf(scenarioOf(names, callees, frontEnds));
    const outcome = answer.judgement.reasons[0]?.kind ?? answer.verdict.status;
    if (outcome !== expected) violations.push({ names, callees: [...callees], frontEnds, outcome });
  }
  return { isDecided: reached.has(SINGLE), violations };
}

function scenarioOf(names: string[], callees: ReadonlyMap<string, string[]>, frontEnds: string[]) {
  const objects = names.flatMap((name) => {
    const addresses = (callees.get(name) ?? []).map((to) => [`${to.toUpperCase()}_URL`, `http://${to}`]);
    const placement =
      name === SINGLE
        ? STARTS_IN_A
        : spread(name, ZONE, "DoNotSchedule", {
            nodeTaintsPolicy: "Honor",
            matchLabelKeys: ["pod-template-hash"],
          });
    return app(name, name === SINGLE ? 1 : 3, {
      pod: { ...placement, ...pod(name, Object.fromEntries(addresses)) },
    });
  });
  return specOf(
    objects,
    {
      replications: 1,
      failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
      objectives: [{ metric: "rto", of: "deployment/default/s0", atMost: "3m", over: "worst" }],
    },
    {
      defaultTraffic: undefined,
      traffic: frontEnds.map((name) => ({ service: `default/${name}`, from: { city: "10/s" } })),
    },
  );
}

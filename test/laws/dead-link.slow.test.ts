/** A link that loses every packet is down. That also holds with routing, because the routers' own packets are lost. */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.ts";
import type { Replication } from "../../src/base/metrics/replication.ts";
import type { FailureModel } from "../../src/cluster/model/failures.ts";
import { runModel, tablesOf } from "../../src/cluster/simulate.ts";
import { Draft, type Mapping } from "../cluster/fuzz/combinations/draft.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { testLaw } from "./law.ts";

const NAME = "dead-link";

testLaw("a link that loses every packet gives the outcome of one that is down", {
  seeds: [1, 2, 3, 4],
  decidedFractionMin: 0.4,
  check(seed) {
    if (new Draft(seed).centres.length < 2) return { isDecided: false, violations: [] };
    const { model, policies } = withLinkFailure(seed, { kind: "linkDown" });
    // Equal models give equal facts and verdicts, so they need no run.
    const lossy = withLinkFailure(seed, { kind: "slow", loss: "100%" }).model;
    if (!isDeepStrictEqual(lossy, model)) return { isDecided: true, violations: [lossy.failures] };

    // The links of a centre reach the network as a slowdown, so the network has to keep the law by itself too.
    const slowed = model.failures.map(
      (one): FailureModel =>
        one.name === NAME ? { ...one, kind: "slow", slow: { latency: 3, loss: 1 } } : one,
    );
    const policy = present(policies[0], "a scenario has a policy");
    const [down = [], slow = []] = [model.failures, slowed].map((failures) =>
      outcomeOf(tablesOf(runModel({ ...model, failures }, policy, 0), model, 0)),
    );
    const pairs = Array.from({ length: Math.max(down.length, slow.length) }, (_, nth) => [
      down[nth],
      slow[nth],
    ]);
    return { isDecided: true, violations: pairs.filter(([one, other]) => !isDeepStrictEqual(one, other)) };
  },
});

function withLinkFailure(seed: number, fields: Mapping) {
  const draft = new Draft(seed);
  draft.useStream(NAME);
  const from = draft.pick(draft.centres);
  const others = draft.centres.filter((centre) => centre !== from);
  const to = draft.pick(others);
  const all = others.map((other) => ({ between: [from, other] }));
  const scope = draft.pick<Mapping>([{ link: { from, to } }, { between: [from, to] }, { all }]);
  const { files } = combinationOf(seed);
  const scenario = JSON.parse(files["scenario.yaml"] ?? "") as { spec: Mapping };
  draft.spec.failures = scenario.spec.failures;
  draft.addFailure({ name: NAME, scope, ...fields });
  scenario.spec.failures = draft.spec.failures;
  return compiledOf(JSON.stringify(scenario), files);
}

function outcomeOf({ metrics, outages = [] }: Replication): object[] {
  return [...metrics, ...outages];
}

/**
 * Law 11. The further failure is permanent, and often one from which the company does not recover.
 *
 * Only the loss of a part of a covered place can change the label, and only from PASS to WARN. It does so exactly if the
 * objectives would be missed with that failure among their own.
 */

import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { centreLosses, companyOf } from "../assessment/challenge/companies.ts";
import { resultOf, rto, specOf } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";
import { testLaw } from "./law.ts";

testLaw("a failure in runs of its own that no objective covers changes no label", {
  seeds: [1, 2],
  decidedFractionMin: 0.5,
  async check(seed) {
    const { spec } = companyOf(seed, 1);
    const random = new RandomStreams(`uncovered/${seed}`).stream("choices");
    const pick = <Item>(items: readonly Item[]): Item =>
      present(items[random.below(items.length)], "there is something to pick");
    const site = present(spec.topology.sites[0], "a company has a site");
    const centre = pick(site.centres).name;
    const further = pick([
      { kind: "power", scope: { site: site.name } },
      { kind: "isolate", scope: { centre } },
      { kind: "isolate", scope: { centre } },
      { kind: "linkDown", scope: { between: site.centres.slice(0, 2).map(({ name }) => name) } },
    ]);
    const own = centreLosses("3m");
    const failures = own.toSpliced(pick([0, own.length]), 0, {
      ...present(own[0], "there is a centre"),
      ...further,
      name: "further",
    } as (typeof own)[number]);
    const [plain, extended] = [
      (await resultOf({ ...spec, failures: own }, { replications: 1 })).answer,
      (await resultOf({ ...spec, failures }, { replications: 1 })).answer,
    ];
    const row = extended.recovery?.failures.find(({ failure }) => failure === "further");
    const labels = [plain, extended].map(({ verdict }) => verdict.label ?? verdict.status);
    return {
      isDecided: row?.isUncovered === true && row.course !== "recovers",
      violations:
        labels[0] === labels[1] && row ? [] : [{ further, labels, reasons: extended.judgement.reasons }],
    };
  },
});

testLaw("the loss of a part of a covered centre is a WARN exactly if it misses that centre's objective", {
  seeds: [1, 2, 3, 4],
  decidedFractionMin: 0.25,
  async check(seed) {
    const random = new RandomStreams(`part/${seed}`).stream("choices");
    // The loss of three of a zone's five nodes stops the evictions, unless the pod's node is tainted first. That of one or
    // two does not.
    const nodes = Array.from(
      { length: seed % 8 === 2 ? 1 + random.below(2) : 3 },
      (_, index) => `a-w-${index}`,
    );
    const covered = seed % 8 === 3 ? "b" : "a";
    const nodesOfB = 1 + random.below(3);
    const loss = { kind: "power", at: "3m", separateRuns: true };
    const centres = ["a", "b"].map((centre) => ({ ...loss, name: centre, scope: { centre } }));
    const part = { ...loss, name: "part", scope: { all: nodes.map((node) => ({ node })) } };
    const labelWith = async (failures: readonly object[], under: readonly unknown[]) => {
      const web = "deployment/default/web";
      const spec = specOf(
        app("web", 1),
        { seed: `${seed}`, horizon: "20m", failures, objectives: [rto(web, { atMost: "10m", under })] },
        { placement: [{ of: web, nodes: nodes.slice(-1) }] },
        { a: 5, b: nodesOfB },
      );
      return (await resultOf(spec, { replications: 1, challenge: false })).answer.verdict.status;
    };
    const plain = await labelWith(centres, [{ centre: covered }]);
    const extended = await labelWith([...centres, part], [{ centre: covered }]);
    const isMissed = (await labelWith([...centres, part], ["part"])) === "fail";
    const expected = plain === "pass" && isMissed && covered === "a" ? "warn" : plain;
    return {
      isDecided: expected !== plain,
      violations: extended === expected ? [] : [{ nodes, covered, plain, extended, isMissed }],
    };
  },
});

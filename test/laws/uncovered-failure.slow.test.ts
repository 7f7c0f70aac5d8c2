/** Law 11. The further failure is permanent, and often one from which the company does not recover. */

import { present } from "../../src/base/assert.js";
import { RandomStreams } from "../../src/engine/random.js";
import { centreLosses, companyOf } from "../assessment/challenge/companies.js";
import { resultOf } from "../assessment/challenge/support.js";
import { testLaw } from "./law.js";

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

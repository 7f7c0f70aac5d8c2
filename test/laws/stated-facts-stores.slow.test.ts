/** Law 12 for stores. Consecutive seeds take the facts in turn. The failure and the size of the cluster are random. */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.js";
import { RandomStreams } from "../../src/engine/random.js";
import { resultOf, rto, specOf } from "../challenges/support.js";
import { DB, STORE_FACTS } from "../scenario/applications/stores.js";
import { testLaw } from "./law.js";

const FACTS = Object.entries(STORE_FACTS);

testLaw("stating what the manifests show of a store changes no result", {
  seeds: Array.from({ length: 2 * FACTS.length }, (_, index) => index),
  decidedFractionMin: 0.6,
  async check(seed) {
    const [name, { objects, spec, stated, denied, harms }] = present(
      FACTS[seed % FACTS.length],
      "every seed has a fact",
    );
    const random = new RandomStreams(`stated-stores/${seed}`).stream("choices");
    const failure = {
      kind: ["power", "power", "isolate"][random.below(3)],
      scope: { eachCentre: true },
      at: `${150 + random.below(60)}s`,
      ...(random.below(2) === 0 && { for: "2m" }),
      separateRuns: true,
    };
    const count = 2 + random.below(2);
    const objectives = [
      rto(DB, { atMost: "100s" }),
      ...(harms === "rpo" ? [rto(DB, { metric: "rpo", atMost: "0s" })] : []),
    ];
    const outcomeOf = async (more: object) => {
      const fields = { ...spec, seed, horizon: "8m", failures: [failure], objectives, ...more };
      const { answer } = await resultOf(specOf(objects, fields, {}, { a: count, b: count, c: count }), {
        replications: 1,
      });
      return { status: answer.verdict.status, reasons: answer.judgement.reasons, recovery: answer.recovery };
    };
    const [shown, written, without] = [await outcomeOf({}), await outcomeOf(stated), await outcomeOf(denied)];
    return {
      isDecided: !isDeepStrictEqual(shown.recovery, without.recovery),
      violations: isDeepStrictEqual(shown, written) ? [] : [{ name, failure, shown, written }],
    };
  },
});

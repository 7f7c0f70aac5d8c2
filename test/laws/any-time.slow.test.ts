/**
 * Law 15. The reference starts in no state: it simulates the hours until the later failure, with the real autoscalers.
 * The generated traffic changes slowly, because a sudden rise can overload the pods without any failure.
 */

import { fails, statusOf } from "../../src/assessment/label.ts";
import { limitSamples } from "../assessment/challenge/few-samples.ts";
import { resultOf } from "../assessment/challenge/support.ts";
import { generatedShop, generatedShopWithJobs } from "../assessment/states/shops.ts";
import { testLaw } from "./law.ts";

// The fixed seeds need only some of the samples. New ones take all.
if (process.env.SEATRIAL_SEED === undefined) limitSamples(3, { afterHistory: 20 });

testLaw("a PASS holds at another time of the day, and after the autoscalers have settled", {
  seeds: [7, 20270107, 20270111, 20270116, 20270122, 20270141, 20270144],
  decidedFractionMin: 0.1,
  check(seed) {
    const { spec, peakHours, laterHour } = generatedShop(seed);
    return checkAt(
      spec,
      [...new Set([laterHour, ...peakHours])].map((hour) => hour * 60),
      10,
    );
  },
});

testLaw("a PASS holds while the Jobs of a CronJob run", {
  seeds: [1, 2, 3],
  decidedFractionMin: 0.1,
  check(seed) {
    const { spec, failureMinutes } = generatedShopWithJobs(seed);
    return checkAt(spec, failureMinutes, 15);
  },
});

async function checkAt(spec: object, failureMinutes: readonly number[], observedMinutes: number) {
  const { answer } = await resultOf(spec, { eachFailure: true, replications: 1 });
  if (statusOf(answer.judgement) !== "pass") return { isDecided: false, violations: [] };

  const violations = [];
  for (const minutes of failureMinutes) {
    const later = {
      ...spec,
      replications: 3,
      warmUp: `${minutes - 2}m`,
      horizon: `${minutes + observedMinutes}m`,
      failures: [{ kind: "power", scope: { eachCentre: true }, at: `${minutes}m`, separateRuns: true }],
    };
    const { judgement, verdict } = (await resultOf(later, { challenge: false })).answer;
    if (fails(judgement)) violations.push({ minutes, headline: verdict.headline });
  }
  return { isDecided: true, violations };
}

/** Compares the search for bad placements with its reference: many whole runs, as built and after an upgrade. */
import { testLaw } from "../../laws/law.ts";
import { companyOf, plainMisses } from "./companies.ts";
import { resultOf } from "./support.ts";

/** The number of plain runs under each failure. */
const SEEDS = process.env.SEATRIAL_CASES === undefined ? 6 : 20;

testLaw("nothing that plain runs miss twice is met without a risk", {
  seeds: [2, 5, 6],
  decidedFractionMin: 0.4,
  async check(seed) {
    const { spec, isGuaranteed } = companyOf(seed);
    // Without `failOnRisk`, a FAIL ends the search for risks.
    const { report, answer } = await resultOf(spec, { eachFailure: true, failOnRisk: true });
    const risks = report.placements?.risks ?? [];
    const nameOf = ({ failure, of }: { failure?: string; of: string }) => `${failure} ${of}`;
    const missed = report.objectives.filter(({ met }) => !met).map(nameOf);
    const atRisk = risks.flatMap(({ misses }) => misses).map(nameOf);
    // An objective that one failure misses is not searched under the others. Their rows say so, and claim nothing.
    const missedSubjects = report.objectives.filter(({ met }) => !met).map(({ of }) => of);
    const unsearched = (answer.recovery?.failures ?? [])
      .filter(({ rows }) => rows.some(({ isUnsearched }) => isUnsearched))
      .flatMap(({ failure }) => missedSubjects.map((of) => nameOf({ failure, of })));
    const [built, upgraded] = [await plainMisses(spec, SEEDS, false), await plainMisses(spec, SEEDS, true)];
    const overlooked = [
      ...[...built].filter(([key]) => !missed.includes(key)),
      ...[...upgraded].filter(([key]) => ![...missed, ...atRisk].includes(key)),
    ];
    const violations: unknown[] = [
      ...overlooked.filter(([key, seeds]) => seeds >= 2 && !unsearched.includes(key)),
      ...(isGuaranteed ? [...risks, ...missed] : []),
    ];
    for (const {
      witness: { file, fields },
    } of risks) {
      const shown = await resultOf({
        ...spec,
        ...fields,
        workload: { ...spec.workload, ...fields.workload },
      });
      if (shown.answer.verdict.status !== "fail") violations.push(`${file} does not fail`);
    }
    return { isDecided: isGuaranteed || built.size + upgraded.size > 0, violations };
  },
});

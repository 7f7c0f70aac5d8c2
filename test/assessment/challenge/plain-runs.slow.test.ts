/** Compares the search for bad placements with its reference: many whole runs, as built and after an upgrade. */
import { testLaw } from "../../laws/law.js";
import { companyOf, plainMisses } from "./companies.js";
import { resultOf } from "./support.js";

/** The number of plain runs under each failure. */
const SEEDS = process.env.SEATRIAL_CASES === undefined ? 6 : 20;

testLaw("nothing that plain runs miss twice is met without a risk", {
  seeds: [2, 5, 6],
  decidedFractionMin: 0.4,
  async check(seed) {
    const { spec, isGuaranteed } = companyOf(seed);
    const { report } = await resultOf(spec, { eachFailure: true });
    const risks = report.placements?.risks ?? [];
    const nameOf = ({ failure, of }: { failure?: string; of: string }) => `${failure} ${of}`;
    const missed = report.objectives.filter(({ met }) => !met).map(nameOf);
    const atRisk = risks.flatMap(({ misses }) => misses).map(nameOf);
    const [built, upgraded] = [await plainMisses(spec, SEEDS, false), await plainMisses(spec, SEEDS, true)];
    const overlooked = [
      ...[...built].filter(([key]) => !missed.includes(key)),
      ...[...upgraded].filter(([key]) => ![...missed, ...atRisk].includes(key)),
    ];
    const violations: unknown[] = [
      ...overlooked.filter(([, seeds]) => seeds >= 2),
      ...(isGuaranteed ? [...risks, ...missed] : []),
    ];
    for (const {
      witness: { file, fields },
    } of risks) {
      const { answer } = await resultOf({
        ...spec,
        ...fields,
        workload: { ...spec.workload, ...fields.workload },
      });
      if (answer.verdict.status !== "fail") violations.push(`${file} does not fail`);
    }
    return { isDecided: isGuaranteed || built.size + upgraded.size > 0, violations };
  },
});

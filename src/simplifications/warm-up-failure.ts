import type { Evidence } from "../base/evidence.ts";
import { failureNameOf } from "../base/failures/occurrence-names.ts";
import type { Micros } from "../base/units/time.ts";
import type { Simplification } from "./shared/definition.ts";
import { FAILED_REQUESTS } from "./shared/metrics.ts";

/** A failure with a fixed time in the warm-up. Its id is the failure's name. */
export interface EarlyFailure extends Evidence {
  readonly warmUpUs: Micros;
}

export const SIMPLIFICATION: Simplification<EarlyFailure> = {
  name: "warmUpFailure",
  rank: 510,
  help: {
    description: "The requests that fail during the warm-up are not counted.",
    when: "A failure with a fixed time began in the warm-up, and made requests fail.",
  },
  remedy: { field: "warmUp", text: "end it before the failure" },
  metrics: FAILED_REQUESTS,
  warnings: { failureInWarmUp: { about: "A failure begins during the warm-up." } },
  detectInModel: ({ failures, warmUpUs }) =>
    failures
      .filter(({ occurrence }) => occurrence.kind === "at" && occurrence.timesUs.some((us) => us < warmUpUs))
      .map(({ name }) => ({ id: name, warmUpUs })),
  reliedOn: ({ failures }, { evidence }) =>
    failures
      .filter(({ failure, atUs }) =>
        evidence.some(({ id, warmUpUs }) => id === failureNameOf(failure) && atUs < warmUpUs),
      )
      .filter(({ minShare, preShare }) => minShare < preShare)
      .map(({ workload }) => ({
        id: "warmUp",
        of: workload,
        text: "the requests that fail during the warm-up do not count",
      })),
};

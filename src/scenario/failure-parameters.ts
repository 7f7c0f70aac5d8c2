/** The fields and compilers of the failure settings that only some failure kinds have. */
import type { FailureParameters } from "../base/failures/fault-injector.ts";
import { durationUs, fractionOf } from "./scalars.ts";
import type { FailureInput } from "./schema/failures.ts";

interface ParameterGroup<Group extends keyof FailureParameters> {
  readonly fields: readonly (keyof FailureInput)[];
  /** The validation error for a failure that sets none of `fields`. Without it, they are all optional. */
  readonly missing?: string;
  compile(failure: FailureInput): Required<Pick<FailureParameters, Group>>;
}

export const PARAMETER_GROUPS: { readonly [Group in keyof FailureParameters]-?: ParameterGroup<Group> } = {
  slow: {
    fields: ["latency", "loss"],
    missing: "expected latency, loss or both with kind: slow",
    compile: ({ latency = 1, loss = 0 }) => ({ slow: { latency, loss: fractionOf(loss) } }),
  },
  clock: {
    fields: ["back", "rate"],
    missing: "expected back, rate or both with kind: clock",
    compile: ({ back = "0", rate = 1 }) => ({ clock: { byUs: -durationUs(back), rate } }),
  },
  provider: {
    fields: ["launches"],
    compile: ({ launches = "refused" }) => ({ provider: { launches } }),
  },
  spot: {
    fields: ["notice"],
    missing:
      "expected notice with kind: spotInterruption, such as 2m for AWS or 30s for Google Cloud and Azure",
    compile: ({ notice = "0" }) => ({ spot: { noticeUs: durationUs(notice) } }),
  },
  damage: {
    fields: ["unnoticedFor", "destroysBackups"],
    compile: ({ unnoticedFor = "0", destroysBackups = false }) => ({
      damage: { unnoticedUs: durationUs(unnoticedFor), destroysBackups },
    }),
  },
};

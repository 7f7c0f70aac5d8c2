/** The schemas of the load model: how request rates change over time, and what each request costs. */
import { z } from "zod";
import { optional } from "../fields.js";
import {
  distribution,
  duration,
  path,
  positiveDuration,
  positiveNumber,
  quantity,
  wholeNumber,
} from "../scalars.js";

const times = positiveNumber();

/** How the rates in `from` change during the run. The factors of all given fields are multiplied. */
export const shape = z.strictObject({
  daily: optional(
    z.strictObject({
      peak: times.describe("The rate at the peak, in multiples of the lowest."),
      at: duration.describe("When in the run the peak is; again every 24 h."),
    }),
    "Once a day up and down, smoothly.",
  ),
  steps: optional(
    z
      .array(
        z.strictObject({
          at: duration.describe("From then on."),
          times: z.number().min(0).describe("Multiple of the rate."),
        }),
      )
      .min(1),
    "Other rates from given moments on, in order.",
  ),
  series: optional(
    path,
    "CSV with the columns seconds and requests: requests a second from that second of the run on. They replace the rates of `from`, which then only say how the users divide over their places.",
  ),
  bursts: optional(
    z.strictObject({
      every: positiveDuration.describe("Mean time from the end of one to the next; drawn."),
      for: positiveDuration.describe("How long one lasts."),
      times: times.describe("Multiple of the rate meanwhile."),
    }),
    "Bursts at random.",
  ),
});

/** The timeout and retries of a Service's clients. */
export const clientBehaviour = {
  timeout: optional(
    positiveDuration,
    "A request that takes longer has failed; default: users wait for ever.",
  ),
  retries: optional(
    wholeNumber(0, 20),
    "A failed request is sent again so often at most, a second later.",
    0,
  ),
};

const workloadPattern = z
  .string()
  .regex(/^[^/]+\/[^/]+\/[^/]+$/, { error: 'expected "kind/namespace/name", such as deployment/shop/web' })
  .describe("Workload, as in results: deployment/<namespace>/<name>, any kind; * stands for any characters.");

/** Manifests do not say how long an init container runs, so the scenario does. */
export const initContainer = z.strictObject({
  of: workloadPattern,
  container: optional(z.string().min(1), "Its name; default: each one of the workload's pods."),
  duration: distribution.describe("How long it works."),
});

export const requestCost = z.strictObject({
  of: workloadPattern,
  cpu: duration.describe("CPU time of one request."),
  serviceTime: optional(
    positiveDuration,
    "Its time from beginning to end with nobody else there; default: `cpu`.",
  ),
  concurrency: optional(wholeNumber(1, 100_000), "Requests that one pod works on side by side at most.", 64),
  queue: optional(wholeNumber(0), "Requests that wait besides; more are refused. Default: no limit."),
  memory: optional(quantity, "Memory of a pod at rest.", "0"),
  memoryPerRequest: optional(quantity, "Memory of each request that a pod has.", "0"),
});

export type ShapeInput = z.infer<typeof shape>;
export type InitContainerInput = z.infer<typeof initContainer>;
export type RequestCostInput = z.infer<typeof requestCost>;

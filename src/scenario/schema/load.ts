/** The schemas of the load model: how request rates change over time, and what each request costs. */
import { z } from "zod";
import { DEAD_CONNECTION_TIMEOUT } from "../defaults.ts";
import { optional } from "../fields.ts";
import {
  distribution,
  duration,
  growthRate,
  path,
  positiveDuration,
  positiveNumber,
  quantity,
  utilisation,
  wholeNumber,
} from "../scalars.ts";

const times = positiveNumber();

/**
 * Describes how the request rates of a traffic entry (its `from` field) change during the run. If several
 * fields are set, their factors are multiplied.
 */
export const shape = z.strictObject({
  daily: optional(
    z.strictObject({
      peak: times.describe(
        "The rate at the daily peak, as a multiple of the rate in `from`. The rate returns to the value in `from` 12 hours after the peak.",
      ),
      at: duration.describe(
        "The time of the first peak, from the start of the run. It repeats every 24 hours.",
      ),
    }),
    "A smooth daily cycle of the request rate.",
  ),
  steps: optional(
    z
      .array(
        z.strictObject({
          at: duration.describe("The time from which the step applies."),
          times: z
            .number()
            .min(0)
            .describe("The request rate during the step, as a multiple of the rate in `from`."),
        }),
      )
      .min(1),
    "Step changes of the request rate, in time order.",
  ),
  series: optional(
    path,
    "A CSV file with the columns `seconds` and `requests`. Each row gives the requests per second from that second of the run on. The series replaces the rates in `from`, which then only determine how the requests are divided among the centres.",
  ),
  holdFrom: optional(
    duration,
    "From this time of the run on, `daily`, `steps` and `series` no longer change the rate.",
  ),
  holdAt: optional(
    duration,
    "For the whole run, the rate stays as `daily`, `steps` and `series` have it at this time, which may lie beyond the horizon. Witnesses and `planned.yaml` use it to start at the peak. The challenge still tries the other times.",
  ),
  bursts: optional(
    z.strictObject({
      every: positiveDuration.describe(
        "The mean of the random time from the end of one burst to the start of the next.",
      ),
      for: positiveDuration.describe("The duration of each burst."),
      times: times.describe("The factor by which the request rate is multiplied during a burst."),
    }),
    "Bursts of requests at random times.",
  ),
});

/** The timeout and retries of a Service's clients. */
export const clientBehaviour = {
  timeout: optional(
    positiveDuration,
    "The time after which a client treats a request as failed. Network delays, retransmissions, queues and calls all count. Default: no timeout.",
  ),
  retries: optional(
    wholeNumber(0, 20),
    "The largest number of times that a client retries a failed request. It waits one second before each retry.",
    0,
  ),
};

export const deadConnectionTimeout = optional(
  positiveDuration,
  "How long a client keeps using a keep-alive connection after the pod's node has vanished. The default is TCP's own limit. For gRPC with keepalive pings, give their time plus their timeout. For HTTP/1.1, give the request timeout.",
  DEAD_CONNECTION_TIMEOUT,
);

export const connectionLifetime = optional(
  duration,
  "For an external service: how long a client keeps a connection to a former primary that only reads, as with HikariCP's `maxLifetime`. Give `0s` for a driver that reconnects when a write is refused. Default: until the client restarts.",
);

export const workloadPattern = z
  .string()
  .regex(/^[^/]+\/[^/]+\/[^/]+$/, { error: 'expected "kind/namespace/name", such as deployment/shop/web' })
  .describe(
    "The workload, as `kind/namespace/name`, such as `deployment/shop/web`. `*` matches any characters.",
  );

/** The run time of an init container. The scenario must provide it, because manifests do not contain it. */
export const initContainer = z.strictObject({
  of: workloadPattern,
  container: optional(
    z.string().min(1),
    "The name of the init container. Default: all init containers of the workload.",
  ),
  duration: distribution.describe("How long the init container runs."),
});

export const timings = z
  .strictObject({
    of: workloadPattern,
    start: optional(
      distribution,
      "The time from when a pod is bound and its volumes are attached until its containers run. It replaces `sandbox`, `imagePull`, `initContainer` and `container` of `kubelet`.",
    ),
    ready: optional(
      distribution,
      "The time from the start of the containers until the pod is Ready, as observed in a cluster. The probes are then not simulated.",
    ),
    listen: optional(
      distribution,
      "The time from the start of the containers until the application responds. The probes then decide when the pod is Ready. It replaces `kubelet.readiness`.",
    ),
    stop: optional(
      distribution,
      "The time from SIGTERM until the containers exit, up to the pod's grace period. It replaces `kubelet.termination`.",
    ),
    close: optional(
      distribution,
      "The time from SIGTERM until the application of a terminating pod refuses new connections. It still works on the requests that it has. Default: it accepts them until it exits.",
    ),
  })
  .refine(({ ready, listen }) => ready === undefined || listen === undefined, {
    error: "expected at most one of ready and listen",
  })
  .meta({ not: { required: ["ready", "listen"] } });

export const requestCost = z.strictObject({
  of: optional(
    workloadPattern,
    "The workload, as `kind/namespace/name`, such as `deployment/shop/web`. `*` matches any characters. An entry with `busy` may leave it out, and then applies to every workload without an entry of its own.",
  ),
  busy: optional(
    utilisation,
    "The fraction of the pods' CPU requests that is in use at this file's replicas and traffic, such as `60%`. It may exceed `100%`. `cpu` is calculated from it, and stays the same in plans and variants.",
  ),
  cpu: optional(
    duration,
    "The CPU time that one request uses. Without it or `busy`, the entry gives only `memory` and `memoryGrowth`, and requests cost nothing.",
  ),
  serviceTime: optional(
    positiveDuration,
    "The time to serve one request on an otherwise idle pod. Default: the value of `cpu`.",
  ),
  tasks: optional(
    wholeNumber(1),
    "The number of equal tasks into which the work of a request is divided. Response times and probes are those of one task, and `concurrency` and `queue` count tasks. Default: 1, or with `busy` as many as keep a task within 50ms.",
  ),
  concurrency: optional(
    wholeNumber(1, 100_000),
    "The largest number of requests that one pod processes at the same time. If you give it for a store, it also limits the writes that wait for their commits, like `max_connections`.",
    64,
  ),
  queue: optional(
    wholeNumber(0),
    "The largest number of requests that wait in a pod's queue. Further requests are rejected. Default: no limit.",
  ),
  memory: optional(quantity, "The memory that an idle pod uses.", "0"),
  memoryGrowth: optional(
    growthRate,
    "How fast a pod's memory grows, as with a leak. It starts again from `memory` when the container restarts. Default: no growth.",
  ),
  memoryPerRequest: optional(
    quantity,
    "The additional memory that a pod uses for each unfinished request.",
    "0",
  ),
});

export type ShapeInput = z.infer<typeof shape>;
export type InitContainerInput = z.infer<typeof initContainer>;
export type RequestCostInput = z.infer<typeof requestCost>;
export type TimingsInput = z.infer<typeof timings>;

import { expect, it } from "vitest";
import type { Model } from "../../src/cluster/model/model.ts";
import { withMetricsBeforeFailure } from "../../src/experiments/runner/before-failure.ts";
import { constant, failureModel, modelWith, type Partly, partly, seconds } from "../hand-made.ts";

const STREAM = { process: {}, startUs: 0, endUs: seconds(1000), classes: [{ durationUs: constant(1) }] };

it.each<[string, number, Partly<Model>]>([
  ["a steady stream", 100, { arrivals: [STREAM] }],
  ["a stream with a count", 1000, { arrivals: [STREAM, { ...STREAM, count: 5 }] }],
  ["a stream that starts late", 1000, { arrivals: [{ ...STREAM, startUs: seconds(40) }] }],
  ["a stream that ends early", 1000, { arrivals: [{ ...STREAM, endUs: seconds(999) }] }],
  ["pods that never end", 1000, { arrivals: [{ ...STREAM, classes: [...STREAM.classes, {}] }] }],
  ["a trace", 1000, { arrivals: [{ ...STREAM, process: { kind: "times" } }] }],
  ["a Job", 1000, { objects: [{ kind: "Job" }] }],
  ["a rollout", 1000, { rollouts: [{}] }],
  ["planned work", 1000, { actors: [{ trigger: { kind: "at" } }] }],
  ["an autoscaler", 1000, { autoscaling: { horizontal: {} } }],
  [
    "a node that joins in the warm-up",
    100,
    { topology: { centres: [], nodes: [{ joinsAtUs: seconds(40) }] } },
  ],
  ["a node that joins later", 1000, { topology: { centres: [], nodes: [{}, { joinsAtUs: seconds(41) }] } }],
])(
  "with %s and a failure at 100s, the cost without the failure is measured until %ds",
  (_, until, fields) => {
    const model = modelWith({
      warmUpUs: seconds(40),
      metrics: { beforeFailure: true },
      failures: [failureModel("power", [])],
      ...fields,
    });
    const { metrics } = withMetricsBeforeFailure(
      partly({ metrics: [] }),
      partly({
        model,
        paired: {
          controlRun: (untilUs) => {
            expect(untilUs).toBe(seconds(until));
            return partly({ metrics: [{ metric: "cost", of: "cluster", unit: "money", value: until - 40 }] });
          },
        },
      }),
    );
    expect(metrics).toMatchObject([{ value: 960 }]);
  },
);

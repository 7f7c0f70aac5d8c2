/** The fields `primary` and `also`, with which a Scenario or an EtcdStudy declares what its question is about. */
import { z } from "zod";
import type { MetricRef } from "../base/metrics/ranking.ts";
import { optional } from "./fields.ts";

/** `subjects` describes the `of` field. */
export function declaredMetricFields(subjects: string) {
  const metric = z.strictObject({
    metric: z.string().min(1).describe("The name of a metric in `summary.csv`."),
    of: optional(z.string().regex(/^[^*]+$/, { error: "expected one subject, without *" }), subjects),
  });
  return {
    primary: optional(
      metric,
      "The metric that answers the question. The summary starts with it, and a comparison ranks by it. Default: a metric that suits the file.",
    ),
    also: optional(z.array(metric), "Metrics that the summary shows in addition to `primary`.", []),
  };
}

interface WrittenMetric {
  readonly metric: string;
  readonly of?: string | undefined;
}

interface Declaring {
  readonly primary?: WrittenMetric | undefined;
  readonly also?: readonly WrittenMetric[] | undefined;
}

/** Returns the declared metrics with their paths below `spec`, the primary one first. */
export function declaredMetricsOf(
  { primary, also = [] }: Declaring,
  defaultSubject: (metric: string) => string = () => "cluster",
): { readonly path: readonly (string | number)[]; readonly name: MetricRef }[] {
  const written = [
    ...(primary === undefined ? [] : [{ path: ["primary"], ...primary }]),
    ...also.map((one, index) => ({ path: ["also", index], ...one })),
  ];
  return written.map(({ path, metric, of }) => ({
    path,
    name: { metric, of: of ?? defaultSubject(metric) },
  }));
}

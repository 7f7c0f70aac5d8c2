/** The schema of `spec.sources` in seatrial.yaml, and of a chart or an overlay in a scenario's `workload.manifests`. */
import { z } from "zod";
import { optional, withExactlyOneOf } from "../fields.ts";
import { FILE_PATH_TITLE } from "../scalars.ts";

const CHART_FIELDS = ["repository", "version", "release", "namespace", "values", "set"] as const;

const text = (expected: string) => z.string({ error: expected }).min(1, { error: expected });
const path = text("expected a path").meta({ title: FILE_PATH_TITLE });

export const source = withExactlyOneOf(
  z.strictObject({
    chart: optional(path, "The folder of a Helm chart, or with `repository` its name."),
    kustomization: optional(path, "The folder of a kustomization."),
    manifests: optional(
      z.union([path, z.array(path).min(1)], { error: "expected a path or a list of paths" }),
      "The files, folders or glob patterns with manifests.",
    ),
    environment: optional(
      text("expected a name"),
      "`check` checks the sources with the same environment together. Default: the name that the path or the values file suggests. In a scenario, it selects one of the environments that Flux or Argo CD objects deploy.",
    ),
    repository: optional(
      z.string().regex(/^(?:https?|oci):\/\/./, { error: "expected an https or oci URL" }),
      "The chart's repository. Only `check --fetch` contacts it, so in a scenario the chart is a missing part.",
    ),
    version: optional(
      text("expected a version in quotes"),
      "The version of a remote chart. Default: the latest.",
    ),
    release: optional(text("expected a name"), "The name of the release. Default: the name of the chart."),
    namespace: optional(text("expected a name"), "The namespace of the release.", "default"),
    values: optional(z.array(path), "Values files. A later one overrides an earlier one.", []),
    set: optional(z.record(z.string(), z.unknown()), "Further values, written as in a values file."),
  }),
  ["chart", "kustomization", "manifests"],
).refine((entry) => entry.chart !== undefined || CHART_FIELDS.every((key) => entry[key] === undefined), {
  error: `expected a chart, because only a chart has ${CHART_FIELDS.join(", ")}`,
});

export type WrittenSource = z.infer<typeof source>;

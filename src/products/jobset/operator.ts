/** Groups of Jobs for distributed training. Source: api/jobset/v1alpha2 and pkg/webhooks of kubernetes-sigs/jobset. */
import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import type { Field } from "../../kube/read/field.ts";
import { COUNT, type Manifest, patched } from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { withExclusivePlacement } from "../../kube/read/operators/pod-groups.ts";

const JOBSET = "jobset.sigs.k8s.io";

export const JOB_SET: Operator = {
  group: "jobset.x-k8s.io",
  kind: "JobSet",
  rank: 200,
  assumes: "the Jobs of a JobSet start together, and finish or fail independently",
  hasFullTemplates: true,
  createsJobs: true,
  fields: { other: ["replicatedJobs"] },
  expand({ name, metadata, spec }) {
    const exclusiveIn = (meta: Field): Field => meta.in("annotations", `alpha.${JOBSET}/exclusive-topology`);
    const duration = metadata.in("annotations", DURATION_ANNOTATION).optionalString();
    return spec
      .at("replicatedJobs")
      .list()
      .flatMap((replicated) => {
        const jobName = replicated.at("name").string();
        const job = replicated.at("template");
        const topology = exclusiveIn(exclusiveIn(job.at("metadata")).present ? job.at("metadata") : metadata);
        const annotations = {
          ...(duration && { [DURATION_ANNOTATION]: duration }),
          ...job.in("metadata", "annotations").stringMap(),
        };
        return Array.from({ length: replicated.at("replicas").integerOr(1, COUNT) }, (_, index): Manifest => {
          const key = `${name}-${jobName}-${index}`;
          const labels = {
            [`${JOBSET}/jobset-name`]: name,
            [`${JOBSET}/replicatedjob-name`]: jobName,
            [`${JOBSET}/job-index`]: String(index),
            [`${JOBSET}/job-key`]: key,
          };
          const defaults = {
            completionMode: job.in("spec", "completions").present ? "Indexed" : "NonIndexed",
            template: { metadata: { labels }, spec: { restartPolicy: "OnFailure" } },
          };
          const template = withExclusivePlacement(
            job.in("spec", "template"),
            topology,
            `${JOBSET}/job-key`,
            key,
          );
          return {
            apiVersion: "batch/v1",
            kind: "Job",
            metadata: { name: key, labels: metadata.at("labels"), annotations },
            spec: patched(patched(defaults, job.at("spec")), { template, suspend: spec.at("suspend") }),
          };
        });
      });
  },
};

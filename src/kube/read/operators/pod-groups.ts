/**
 * The kinds that run groups of pods for distributed inference and training. Sources: api/leaderworkerset/v1 and
 * pkg/webhooks of kubernetes-sigs/lws; api/jobset/v1alpha2 and pkg/webhooks of kubernetes-sigs/jobset.
 */
import { DURATION_ANNOTATION } from "../../api/well-known.ts";
import type { Field } from "../field.ts";
import { COUNT, type Manifest, patched, statefulSet } from "./manifest.ts";
import type { Operator } from "./operator.ts";

const LWS = "leaderworkerset.sigs.k8s.io";
const JOBSET = "jobset.sigs.k8s.io";

/**
 * The real controller has one StatefulSet for all leaders. Here each group has its own, so that a serving rule can
 * make the group depend on all of its pods.
 */
export const LEADER_WORKER_SET: Operator = {
  group: "leaderworkerset.x-k8s.io",
  kind: "LeaderWorkerSet",
  rank: 190,
  assumes: "a LeaderWorkerSet group serves while all its pods run, and only its lost pods are created again",
  hasFullTemplates: true,
  fields: { other: ["leaderWorkerTemplate leaderTemplate workerTemplate"] },
  expand({ name, metadata, spec }) {
    const group = spec.at("leaderWorkerTemplate");
    const size = group.at("size").integerOr(1, { min: 1, max: 1000 });
    const worker = group.at("workerTemplate");
    if (!worker.requireMapping("a pod template")) return [];
    const leader = group.at("leaderTemplate").present ? group.at("leaderTemplate") : worker;
    const topology = metadata.in("annotations", `${LWS}/exclusive-topology`);
    return Array.from({ length: spec.at("replicas").integerOr(1, COUNT) }, (_, index) => {
      const key = `${name}-${index}`;
      const labels = {
        [`${LWS}/name`]: name,
        [`${LWS}/group-index`]: String(index),
        [`${LWS}/group-key`]: key,
      };
      const pods = (setName: string, replicas: number, template: Field, workerIndex: string): Manifest =>
        statefulSet({
          name: setName,
          replicas,
          selector: { ...labels, [`${LWS}/worker-index`]: workerIndex },
          template: withExclusivePlacement(template, topology, `${LWS}/group-key`, key),
          claims: group.at("volumeClaimTemplates"),
          application: size > 1 ? { serves: "quorum", quorum: size, group: key, detection: "0s" } : undefined,
        });
      return [pods(`${key}-leader`, 1, leader, "0"), ...(size > 1 ? [pods(key, size - 1, worker, "1")] : [])];
    }).flat();
  },
};

export const JOB_SET: Operator = {
  group: "jobset.x-k8s.io",
  kind: "JobSet",
  rank: 200,
  assumes: "the Jobs of a JobSet start together, and finish or fail independently",
  hasFullTemplates: true,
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

/** Keeps a group in one topology domain, and every other group out of it. */
function withExclusivePlacement(template: Field, topologyKey: Field, label: string, group: string): unknown {
  if (!topologyKey.present) return template;
  const required = "requiredDuringSchedulingIgnoredDuringExecution";
  const withTerm = (kind: string, matchExpressions: readonly unknown[]): unknown => ({
    [required]: [
      ...template.in("spec", "affinity", kind, required).list(),
      { labelSelector: { matchExpressions }, topologyKey },
    ],
  });
  const affinity = {
    podAffinity: withTerm("podAffinity", [{ key: label, operator: "In", values: [group] }]),
    podAntiAffinity: withTerm("podAntiAffinity", [
      { key: label, operator: "Exists" },
      { key: label, operator: "NotIn", values: [group] },
    ]),
  };
  return patched(template, { spec: { affinity } });
}

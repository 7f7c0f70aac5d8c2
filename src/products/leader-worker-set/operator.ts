import type { Field } from "../../kube/read/field.ts";
import { COUNT, type Manifest, statefulSet } from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { withExclusivePlacement } from "../../kube/read/operators/pod-groups.ts";

const LWS = "leaderworkerset.sigs.k8s.io";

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

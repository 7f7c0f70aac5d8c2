/** Tests which ways of ending a pod a Job's podFailurePolicy can ignore. */
import { expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const JOB = `{ apiVersion: batch/v1, kind: Job, metadata: { name: work, annotations: { seatrial.dev/duration: 8m } },
      spec: { backoffLimit: 0, podFailurePolicy: { rules: [{ action: Ignore, onPodConditions: [{ type: DisruptionTarget }] }] },
      template: { spec: { restartPolicy: Never, containers: [{ name: c, image: work, resources: { limits: { ephemeral-storage: 1Gi } } }] } } } }`;
const NODE = "scope: { node: a-w-0 }, at: 1m";

it.each<[string, string, { disk?: string; writes?: string; more?: string }]>([
  ["disk pressure", "TerminationByKubelet", { disk: "used: 84%, growth: 30Gi/h" }],
  [
    "a node shutdown",
    "TerminationByKubelet",
    { more: `kubelet: { shutdownGracePeriod: 30s }\n  failures: [{ kind: shutdown, ${NODE} }]` },
  ],
  [
    "the deletion of its Node",
    "DeletionByPodGC",
    {
      more: `failures: [{ kind: power, ${NODE} }]\n  actors: [{ name: admin, at: 2m, do: [{ deleteNode: { node: a-w-0 } }] }]`,
    },
  ],
  ["its storage limit", "", { writes: "{ of: job/default/work, to: writableLayer, rate: 60Gi/h }" }],
  ["a reboot", "", { more: `failures: [{ kind: power, ${NODE}, for: 10s }]` }],
])(
  "a pod that is ended by %s has the disruption reason '%s'",
  (_, reason, { disk = "", writes = "", more = "" }) => {
    const { cluster } = clusterOf(
      compiledOf(`apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: jobs }
spec:
  horizon: 5m
  warmUp: 0s
  controlPlane: { managed: true }
  topology:
    sites: [{ name: m, centres: [{ name: a, nodePools: [{ name: w, count: 1, allocatable: { cpu: "4", memory: 8Gi, ephemeral-storage: 90Gi } }] }] }]
    disks: [{ size: 100Gi, ${disk} }]
  workload:
    objects: [${JOB}]
    diskWrites: [${writes}]
  ${more}`),
    );
    cluster.sim.run(5 * MINUTE);
    expect(cluster.store.pods[0]).toMatchObject({ phase: "Failed", disruptionReason: reason });
    expect(cluster.store.jobs[0]?.finished).toBe(reason === "" ? "Failed" : "");
  },
);

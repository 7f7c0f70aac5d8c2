/**
 * Tests cluster snapshots taken from a running simulation. For a Pending pod in a snapshot, `explain` must
 * give the same message as the simulated scheduler did.
 */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { objectsAt } from "../../../src/cluster/store/objects-at.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { PlacementCluster } from "../../../src/placement/cluster.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { Explainer } from "../../../src/snapshot/explain.ts";

/**
 * A scenario that leaves pods Pending. Two of its five nodes lose power, the other three cannot fit all pods,
 * and one PersistentVolumeClaim gets no volume.
 */
const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: full }
spec:
  horizon: 12m
  topology:
    sites:
      - name: here
        centres:
          - { name: a, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: web, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }
          - { name: c, nodePools: [{ name: web, count: 1, allocatable: { cpu: "2", memory: 8Gi } }] }
  failures: [{ name: lost, kind: power, scope: { centre: a }, at: 3m }]
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 8
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web, resources: { requests: { cpu: "1" } } }] }
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 1
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: db, image: db, volumeMounts: [{ name: data, mountPath: /data }] }] }
          volumeClaimTemplates: [{ metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], storageClassName: none, resources: { requests: { storage: 1Gi } } } }]
      - { apiVersion: apps/v1, kind: DaemonSet, metadata: { name: agent }, spec: { selector: { matchLabels: { app: agent } }, template: { metadata: { labels: { app: agent } }, spec: { containers: [{ name: agent, image: agent }] } } } }
`;

describe("a snapshot of a run", () => {
  const from = withTexts(NO_FILES, "", [{ path: "s.yaml", text: SCENARIO }]);
  const { compiled, problems } = loadScenario("s.yaml", from);
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || policy === undefined) throw new Error(JSON.stringify(problems.list()));
  const { profiles } = policy;
  const run = simulate(compiled.model, policy, 0);

  it("has every pod on the node that the run's pod table shows", () => {
    for (const atUs of [60e6, 200e6, 700e6]) {
      const objects = objectsAt(compiled.model, policy, 0, atUs);
      const pods = objects.flatMap((object) =>
        object.kind === "Pod"
          ? [`${object.metadata.namespace}/${object.metadata.name} ${object.spec.nodeName ?? ""}`]
          : [],
      );
      const rows = run.pods.filter(
        ({ createdUs, endedUs }) => createdUs <= atUs && (endedUs ?? Infinity) > atUs,
      );
      const isBound = (scheduledUs: number | null): boolean => scheduledUs !== null && scheduledUs <= atUs;
      expect(pods.sort()).toEqual(
        rows.map(({ pod, node, scheduledUs }) => `${pod} ${isBound(scheduledUs) ? node : ""}`).sort(),
      );
    }
  });

  it("gives the scheduler's own message for each Pending pod", () => {
    const objects = objectsAt(compiled.model, policy, 0, compiled.model.horizonUs);
    const explained = new Explainer(
      PlacementCluster.of(objects, { profiles, volumes: true }),
    ).explainPending();
    const messages = explained.flatMap(({ pods, message }) => pods.map((pod) => [pod, message]));
    const waiting = run.pods.filter(({ scheduledUs, endedUs }) => scheduledUs === null && endedUs === null);
    expect(waiting.map(({ pod }) => pod)).toContain("default/db-0");
    expect(waiting.length).toBeGreaterThan(2);
    expect(Object.fromEntries(messages)).toEqual(
      Object.fromEntries(waiting.map(({ pod, message }) => [pod, message])),
    );
  });
});

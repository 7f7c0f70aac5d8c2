/**
 * A property test: for the same random cluster, the what-if analysis of a snapshot (`seatrial schedule`) and
 * the simulation must end with the same pods. SEATRIAL_CASES sets the number of clusters.
 */
import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { objectsAt } from "../../src/cluster/store/objects-at.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { Pod } from "../../src/kube/api/pods.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { scheduleAfterChanges } from "../../src/placement/schedule-after-changes.ts";
import { type SnapshotChanges, whatIf } from "../../src/placement/what-if.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { randomCluster } from "./random-cluster.ts";
import { clusterOf, objectsOf } from "./support.ts";

const SEEDS = Number(process.env.SEATRIAL_CASES ?? 8);

/**
 * Labels that are not compared. Their values are hashes of the pod template, which the what-if analysis and
 * the simulation compute differently.
 */
const HASH_LABELS = ["pod-template-hash", "controller-revision-hash"];
/** A parallel StatefulSet creates a batch of pods at once, so timing decides which of them a quota admits. */
const ORDINAL_LABELS = ["statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"];

it("the what-if and the simulation create the same pods, and a drain moves the same pods", () => {
  const seen = new Set<string>();
  for (let seed = 0; seed < SEEDS; seed++) {
    const { nodePools, policies, workloads, drainedPool } = randomCluster(seed);
    const drained = `dc-p${drainedPool}-0`;
    const spec = {
      replications: 1,
      warmUp: "1m",
      horizon: "12m",
      topology: { sites: [{ name: "lab", centres: [{ name: "dc", nodePools }] }] },
      workload: { manifests: ["objects.yaml"] },
      actors: [{ name: "operator", at: "3m", do: [{ drain: { node: drained } }] }],
    };
    const compiled = compiledOf(
      JSON.stringify({
        apiVersion: "seatrial.dev/v1alpha1",
        kind: "Scenario",
        metadata: { name: "random" },
        spec,
      }),
      {
        "objects.yaml": JSON.stringify({
          apiVersion: "v1",
          kind: "List",
          items: [...policies, ...workloads],
        }),
      },
    );
    const policy = present(compiled.policies[0], "a scenario has a policy");
    const beforeDrain = objectsAt(compiled.model, policy, 0, 2.9 * MINUTE);
    const afterDrain = objectsAt(compiled.model, policy, 0, 12 * MINUTE);

    const emptyCluster = [...beforeDrain.filter(({ kind }) => kind === "Node"), ...objectsOf(policies)];
    const applied = podsAfter(emptyCluster, { add: objectsOf(workloads) });
    expect(summary(applied), `seed ${seed}, after applying`).toEqual(summary(podsIn(beforeDrain)));

    // The what-if drain starts from the simulation's pod placement. Its own placement could differ, because
    // it breaks ties between nodes differently.
    const moved = summary(podsAfter(beforeDrain, { drain: [drained] }), drained);
    expect(moved, `seed ${seed}, after draining ${drained}`).toEqual(summary(podsIn(afterDrain), drained));
    for (const line of moved) seen.add(line.split(" ")[1] ?? "");
  }
  expect([...seen].sort()).toEqual(["on-drained-node", "pending", "placed"]);
});

function podsAfter(objects: readonly KubernetesObject[], changes: SnapshotChanges): Pod[] {
  const changed = whatIf(objects, changes, new Problems());
  const cluster = clusterOf(changed.objects);
  scheduleAfterChanges(cluster, changed);
  return Array.from(cluster.pods, ({ object, node }) =>
    node === undefined ? object : { ...object, spec: { ...object.spec, nodeName: node } },
  );
}

function podsIn(objects: readonly KubernetesObject[]): Pod[] {
  return objects.filter((object) => object.kind === "Pod");
}

/**
 * Describes each pod in one line, without its generated name and the scheduler's choice of node. A drain may evict any
 * of a StatefulSet's pods first, so labels are compared only when there is no drain.
 */
function summary(pods: readonly Pod[], drained?: string): string[] {
  return pods
    .map(({ metadata, spec: { nodeName, ...spec } }) => {
      const place = nodeName === undefined ? "pending" : nodeName === drained ? "on-drained-node" : "placed";
      const ignored = metadata.namespace === "limited" ? [...HASH_LABELS, ...ORDINAL_LABELS] : HASH_LABELS;
      const labels = Object.entries(metadata.labels).filter(([key]) => !ignored.includes(key));
      const { containers, overhead, tolerations, affinity } = spec;
      const details = JSON.stringify(
        [drained === undefined ? labels : [], containers[0]?.resources, overhead, tolerations, affinity],
        (_, value: unknown) => (typeof value === "bigint" ? String(value) : value),
      );
      return `${metadata.namespace}/${metadata.labels.app} ${place} ${details}`;
    })
    .sort();
}

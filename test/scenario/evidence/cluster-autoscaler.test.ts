/** The flags of the Cluster Autoscaler in the manifests complete `autoscaling.nodes`. */

import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { reducedManifest } from "../../../src/kube/read/reduce/reduce.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { app, company } from "../../outages/company.ts";
import { dependenciesIn } from "../../simplifications/evidence.ts";

const IMAGE = "registry.k8s.io/autoscaling/cluster-autoscaler:v1.36.0";
const autoscaler = (command: string[], name = "autoscaler") =>
  app(name, 1, { pod: { containers: [{ name: "main", image: IMAGE, command }] } });
const compiled = (objects: readonly object[], nodes = {}) =>
  company(1, objects, { autoscaling: { nodes: { groups: [{ name: "w", max: 9 }], ...nodes } } });
const settingsOf = (flags: string[], nodes = {}) =>
  compiled(autoscaler(flags), nodes).model.autoscaling?.nodes?.autoscaler;

describe("the flags of the Cluster Autoscaler", () => {
  it.each<[string, object]>([
    ["--max-nodes-total=4", { maxNodesTotal: 4 }],
    ["--cores-total=0:40", { maxCoresTotal: 40 }],
    ["--memory-total=0:128", { maxMemoryTotal: "128Gi" }],
    ["--expander=most-pods,random", { expander: ["most-pods", "random"] }],
    ["--balance-similar-node-groups", { balanceSimilar: true }],
    ["--scan-interval 1m0s", { scanInterval: "1m" }],
    ["--max-node-provision-time=25m", { maxNodeProvisionTime: "25m" }],
    ["--initial-node-group-backoff-duration=1m", { initialNodeGroupBackoffDuration: "1m" }],
    ["--max-node-group-backoff-duration=1h", { maxNodeGroupBackoffDuration: "1h" }],
    ["--node-group-backoff-reset-timeout=1h", { nodeGroupBackoffResetTimeout: "1h" }],
    ["--scale-down-enabled=false", { scaleDown: { enabled: false } }],
    ["--scale-down-utilization-threshold=0.7", { scaleDown: { utilizationThreshold: 0.7 } }],
    ["--scale-down-unneeded-time=1m", { scaleDown: { unneededTime: "1m" } }],
    ["--scale-down-unready-time=1m", { scaleDown: { unreadyTime: "1m" } }],
    ["--scale-down-delay-after-add=1m", { scaleDown: { delayAfterAdd: "1m" } }],
  ])("%s is simulated like %j", (flag, nodes) => {
    expect(settingsOf([flag])).toEqual(settingsOf([], nodes));
    expect(settingsOf([flag])).not.toEqual(settingsOf([]));
  });

  it("limit cores and bytes, and give way to the scenario", () => {
    const flags = ["--cores-total=0:40", "--memory-total=0:2", "--scan-interval=1m"];
    expect(settingsOf(flags, { scanInterval: "2m" })).toMatchObject({
      scanIntervalUs: 2 * MINUTE,
      scaleUp: { limits: { cores: 40, bytes: 2 ** 31 } },
    });
  });

  it.each<[string, number]>([
    ["--new-pod-scale-up-delay=5m", 1],
    ["--new-pod-scale-up-delay=0s", 0],
    ["--max-nodes-total=$(MAX)", 1],
    ["--max-nodes-total=0", 0],
    ["--scale-down-unneeded-time=$(TIME)", 0],
    ["--scale-down-enabled=false --scale-down-unneeded-time=5m --expander=priority,least-waste", 0],
    ["--expendable-pods-priority-cutoff=0", 0],
    ["--expendable-pods-priority-cutoff=1", 1],
    ["--nodes=1:8:w", 1],
    ["--nodes=1:9:w", 0],
    ["--nodes=1:4:asg-a --nodes=1:4:asg-b", 1],
    ["--nodes=1:4:asg-a --node-group-auto-discovery=asg:tag=x", 0],
    ["--v=4 --skip-nodes-with-local-storage=false --expander=least-waste", 0],
  ])("%s leaves %i doubts", (flags, count) => {
    expect(dependenciesIn(compiled(autoscaler([flags])))).toHaveLength(count);
  });

  it.each<[string, string, number]>([
    ["--nodes=1:4:asg-a", "--nodes=1:5:asg-b", 0],
    ["--nodes=1:4:asg-a", "--nodes=1:4:asg-b", 1],
    ["--v=4", "--max-nodes-total=4", 1],
    ["--v=4", "--new-pod-scale-up-delay=5m", 1],
    ["--scan-interval=60s", "--scan-interval=1m", 0],
    ["--v=4", "--scale-down-unneeded-time=1m", 0],
  ])("%s and, in a second autoscaler, %s leave %i doubts", (first, second, count) => {
    const objects = [...autoscaler([first]), ...autoscaler([second], "second")];
    expect(dependenciesIn(compiled(objects))).toHaveLength(count);
  });

  it("are kept in a reduced copy, unlike the other arguments", () => {
    const copy = autoscaler(["--max-nodes-total=4", "--token=secret"]).map((one) =>
      reducedManifest({ ...one }, KNOWN_PRODUCTS),
    );
    expect(compiled(copy).model.autoscaling?.nodes?.autoscaler).toEqual(settingsOf(["--max-nodes-total=4"]));
    expect(JSON.stringify(copy)).not.toContain("secret");
  });
});

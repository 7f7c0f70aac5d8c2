/** The features in which a node autoscaler finds its node groups itself, and Karpenter replaces nodes. */
import type { Draft, Mapping } from "./draft.ts";

const provisioning = "45s";

export const NODE_POOL_FEATURES = {
  nodePoolAlone: {
    chance: 0.2,
    excludes: ["nodeAutoscaler"],
    apply(d: Draft) {
      for (const pool of d.pools.slice(d.integer(0, 1)))
        pool.labels = { ...(pool.labels as Mapping), "karpenter.sh/nodepool": "general" };
      const removal = d.pick<Mapping>([
        {},
        { drift: [{ at: d.time() }] },
        { disruption: { enabled: false } },
      ]);
      d.set("autoscaling", { nodes: { by: "karpenter", provisioning, ...removal } });
      const template = {
        nodeClassRef: { group: "karpenter.k8s.aws", kind: "EC2NodeClass", name: "default" },
        ...d.sometimes({ expireAfter: d.time() }),
        ...d.sometimes({ terminationGracePeriod: d.pick(["10s", "2m"]) }),
      };
      const spec = {
        template: { spec: template },
        ...d.sometimes({ limits: { cpu: d.integer(20, 80) } }),
        disruption: {
          consolidateAfter: d.pick(["1m", "Never"]),
          budgets: [{ nodes: d.pick(["1", "100%"]) }],
        },
      };
      d.addObject("karpenter.sh/v1", "NodePool", { name: "general" }, { spec });
      const { metadata } = d.pick(d.workloads).spec.template as { metadata: Mapping };
      const annotations = d.sometimes({ "karpenter.sh/do-not-disrupt": d.pick(["true", "8m"]) });
      metadata.annotations = { ...(metadata.annotations as Mapping), ...annotations };
    },
  },
  namedNodeGroups: {
    chance: 0.15,
    excludes: ["nodeAutoscaler", "nodePoolAlone"],
    apply(d: Draft) {
      const template = { instanceType: "m6i.xlarge", labels: { role: "spare" } };
      const groups = [
        { name: "pool", min: 1, ...d.sometimes({ max: d.nodes.length + 2 }) },
        { name: "empty", max: 2, template, ...d.sometimes({ missingTags: ["label/role"] }) },
      ];
      const scaleDown = { unneededTime: "1m", delayAfterAdd: "1m" };
      d.set("autoscaling", {
        nodes: { provisioning, groups, ...d.pick([{ by: "karpenter" }, { scaleDown }]) },
      });
    },
  },
};

/** Tests which objects and fields Kueue's admission takes into account, and the warnings about the others. */

import { describe, expect, it } from "vitest";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { admitWorkloads } from "../../src/placement/queues.ts";
import { incompleteKueueWarnings } from "../../src/policies/kueue/warnings.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { configuration, flavor, job, KUEUE, queue, template } from "../cluster/queues/support.ts";
import { type Json, objectsOf } from "./support.ts";

const RED = [flavor(), ...queue("red", 4)];

function outcomesOf(...items: Json[]): Record<string, string> {
  const { workloads } = admitWorkloads(objectsOf(items));
  return Object.fromEntries(workloads.map(({ name, outcome, message }) => [name, message || outcome]));
}

function withMetadata<Item extends { readonly metadata: object }>(item: Item, more: object): Item {
  return { ...item, metadata: { ...item.metadata, ...more } };
}

function ownedBy(kind: string, name: string) {
  return { ownerReferences: [{ apiVersion: "example.com/v1", kind, name, uid: "1", controller: true }] };
}

function workload(name: string, podSet: object, status: object) {
  const podSets = [{ name: "main", template: template("1"), ...podSet }];
  return {
    apiVersion: KUEUE,
    kind: "Workload",
    metadata: { name },
    spec: { queueName: "red", podSets },
    status,
  };
}

function admittedWith(assignment: object) {
  const podSetAssignments = [{ name: "main", flavors: { cpu: "any" }, ...assignment }];
  return { admission: { clusterQueue: "red", podSetAssignments } };
}

describe("the Jobs that Kueue manages", () => {
  it("include those of a controller that Kueue does not know, but not those of a JobSet", () => {
    const jobs = ["ScaledJob", "JobSet"].map((kind) =>
      withMetadata(job(kind.toLowerCase(), { queue: "red" }), ownedBy(kind, "owner")),
    );
    expect(outcomesOf(...RED, ...jobs)).toEqual({ scaledjob: "admitted" });
  });

  it("are those of the namespaces that the Configuration selects", () => {
    const selecting = configuration({ managedJobsNamespaceSelector: { matchLabels: { batch: "yes" } } });
    const outcomesWith = (labels: object) => {
      const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels } };
      return outcomesOf(...RED, selecting, namespace, job("one", { queue: "red" }));
    };
    expect([outcomesWith({}), outcomesWith({ batch: "yes" })]).toEqual([{}, { one: "admitted" }]);
  });

  it("wait while they have an admission gate", () => {
    const annotations = { "kueue.x-k8s.io/admission-gated-by": "example.com/budget" };
    expect(outcomesOf(...RED, job("one", { queue: "red", annotations })).one).toContain("example.com/budget");
  });
});

describe("the status of a Workload", () => {
  it("says how much quota it holds, which may be more than its template requests", () => {
    const status = {
      ...admittedWith({ count: 3, resourceUsage: { cpu: "4500m" } }),
      reclaimablePods: [{ name: "main", count: 1 }],
    };
    const outcomes = outcomesOf(...RED, workload("ray", { count: 3 }, status), job("next", { queue: "red" }));
    expect(outcomes.next).toMatch(/ 3 more needed$/);
  });

  it("says how much quota it waits for", () => {
    const large = workload("large", {}, { resourceRequests: [{ name: "main", resources: { cpu: "5" } }] });
    const ending = workload("ending", { count: 6 }, { reclaimablePods: [{ name: "main", count: 2 }] });
    expect(outcomesOf(...RED, large, ending)).toEqual({
      large: expect.stringContaining("current podset request (5)"),
      ending: "admitted",
    });
  });

  it("lets a preempted Job move to another flavor than the one in its node selector", () => {
    const names = ["any", "spare"];
    const flavors = names.map((name) => withMetadata(flavor({ nodeLabels: { pool: name } }), { name }));
    const quotas = names.map((name) => ({ name, resources: [{ name: "cpu", nominalQuota: 4 }] }));
    const red = queue("red", 0, {
      resourceGroups: [{ coveredResources: ["cpu"], flavors: quotas }],
      preemption: { withinClusterQueue: "LowerPriority" },
    });
    const pod = { nodeSelector: { pool: "any" } };
    const running = withMetadata(job("low", { queue: "red", pod, spec: { suspend: false } }), { uid: "1" });
    const held = withMetadata(
      workload("job-low", { template: template("4") }, admittedWith({})),
      ownedBy("Job", "low"),
    );
    const urgent = job("urgent", { queue: "red", pod: { ...pod, priority: 9 } });
    const { jobs } = admitWorkloads(objectsOf([...flavors, ...red, running, held, urgent]));
    const pools = Array.from(
      jobs.values(),
      ({ suspend, template: { spec } }) => !suspend && spec.nodeSelector.pool,
    );
    expect(pools).toEqual(["spare", "any"]);
  });
});

describe("warnings", () => {
  const { metadata, spec } = job("one", { queue: "red" });
  const withPodMetadata = (pod: object) =>
    job("one", { spec: { template: { ...template("1"), metadata: pod } } });
  const podGroup = (fields: object, apiVersion = "scheduling.k8s.io/v1alpha2") => ({
    apiVersion,
    kind: "PodGroup",
    metadata: { name: "group" },
    spec: { schedulingPolicy: { basic: {} }, minMember: 1, ...fields },
  });
  const warningsOf = (...items: Json[]): string => {
    const problems = new Problems();
    const documents = items.map((data) => ({
      file: "a.json",
      data,
      positionOf: () => ({ line: 1, column: 1 }),
    }));
    const objects = readManifests(documents, problems, { products: KNOWN_PRODUCTS });
    return [...problems.list().map(({ message }) => message), ...incompleteKueueWarnings(objects)].join("\n");
  };

  it.each<[string, Json]>([
    [
      "spec.jobTemplate.metadata.labels",
      {
        apiVersion: "batch/v1",
        kind: "CronJob",
        metadata,
        spec: { schedule: "@daily", jobTemplate: { spec } },
      },
    ],
    ["admitted on its own", { apiVersion: "jobset.x-k8s.io/v1alpha2", kind: "JobSet", metadata, spec: {} }],
    ["from metadata.labels", withPodMetadata({ labels: metadata.labels })],
    [
      "topology-aware",
      withPodMetadata({ annotations: { "kueue.x-k8s.io/podset-required-topology": "rack" } }),
    ],
    ["feature gate (true)", configuration({ featureGates: { PartialAdmission: false } })],
    ["unknown field", configuration({ fairsharing: {} })],
    ["lacks batch/job", configuration({ integrations: { frameworks: ["pod"] } })],
    [
      "blockAdmission",
      configuration({ apiVersion: "config.kueue.x-k8s.io/v1beta1", waitForPodsReady: { enable: true } }),
    ],
    ["draining is not modelled", queue("blue", 4, { stopPolicy: "HoldAndDrain" })[0] ?? {}],
    ["preempted one by one", podGroup({ disruptionMode: "PodGroup" })],
    ["priority", podGroup({ priority: 5 })],
    ["preemptionPolicy", podGroup({ preemptionPolicy: "Never" })],
    ["minResources", podGroup({ minResources: { cpu: 8 } }, "scheduling.x-k8s.io/v1alpha1")],
    ["minResources", podGroup({ minResources: { cpu: 8 } }, "scheduling.volcano.sh/v1beta1")],
    ["priorityClassName", podGroup({ priorityClassName: "high" }, "scheduling.volcano.sh/v1beta1")],
  ])("mention %s (case %#)", (text, item) => {
    const warnings = warningsOf(...RED, item);
    expect(warnings).toContain(text);
    expect(warnings).toMatchSnapshot();
  });

  it("name a Deployment in a namespace that has a default queue", () => {
    const labels = { app: "web" };
    const pod = { metadata: { labels }, ...template("1", { restartPolicy: "Always" }) };
    const web = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web" },
      spec: { selector: { matchLabels: labels }, template: pod },
    };
    expect(warningsOf(flavor(), ...queue("default", 4), web)).toContain(
      "Deployment default/web starts without quota",
    );
  });

  it("are absent for settings that ask for the modelled behaviour", () => {
    const settings = configuration({
      featureGates: { PartialAdmission: true, MultiKueue: false },
      resources: { quotaCheckStrategy: "BlockUndeclared" },
    });
    const group = podGroup({ disruptionMode: "Pod", priority: 0, preemptionPolicy: "PreemptLowerPriority" });
    expect(warningsOf(...RED, settings, group, job("one", { queue: "red" }))).toBe("");
  });
});

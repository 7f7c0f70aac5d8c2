import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { PodSpec } from "../../src/kube/api/pods.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { admitObjects, DEFAULT_ADMISSION } from "../../src/kube/rules/admission.ts";
import { isWorkload } from "../../src/kube/rules/workload-kinds.ts";
import { expectProblems, objectsOf } from "./helpers.ts";

const CLASSES =
  "kind: PriorityClass\nmetadata: {name: high}\nvalue: 1000\n---\n" +
  "kind: PriorityClass\nmetadata: {name: patient}\nvalue: 500\npreemptionPolicy: Never\n---\n";
const GLOBAL = "kind: PriorityClass\nmetadata: {name: normal}\nvalue: 7\nglobalDefault: true\n---\n";

function admit(text: string): { objects: KubernetesObject[]; problems: readonly Problem[] } {
  const problems = new Problems();
  const objects = admitObjects(objectsOf(text), { ...DEFAULT_ADMISSION, file: "scenario.yaml" }, problems);
  return { objects, problems: problems.list() };
}

function podSpec(fields: string, classes = CLASSES): PodSpec {
  const { objects, problems } = admit(
    `${classes}kind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c}], ${fields}}\n`,
  );
  expect(problems).toEqual([]);
  const pod = objects.find((object) => object.kind === "Pod");
  if (pod?.kind !== "Pod") throw new Error("no pod");
  return pod.spec;
}

describe("Priority admission", () => {
  it.each([
    ["priorityClassName: high", CLASSES, 1000, "PreemptLowerPriority"],
    ["priorityClassName: patient", CLASSES, 500, "Never"],
    ["priorityClassName: high, preemptionPolicy: Never", CLASSES, 1000, "Never"],
    ["priorityClassName: system-node-critical", CLASSES, 2_000_001_000, "PreemptLowerPriority"],
    ["priorityClassName: system-cluster-critical", "", 2_000_000_000, "PreemptLowerPriority"],
    ["", CLASSES, 0, "PreemptLowerPriority"],
    ["", CLASSES + GLOBAL, 7, "PreemptLowerPriority"],
    ["priority: 7", CLASSES + GLOBAL, 7, "PreemptLowerPriority"],
  ])("resolves the priority of a pod with {%s}", (fields, classes, priority, preemptionPolicy) => {
    expect(podSpec(fields, classes)).toMatchObject({ priority, preemptionPolicy });
  });

  it("keeps a priority without a class, and warns that the API server would reject it", () => {
    const { objects, problems } = admit(
      "kind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c}], priority: 42}\n",
    );
    expect(objects).toMatchObject([{ spec: { priority: 42 } }]);
    expectProblems(problems, ["scenario.yaml warning Pod default/p: spec.priority = 42"]);
  });

  it("reports a missing class, and a priority that contradicts its class", () => {
    const pod = (fields: string): string =>
      `${CLASSES}kind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c}], ${fields}}\n`;
    expectProblems(admit(pod("priorityClassName: hihg")).problems, [
      "scenario.yaml error Pod default/p: spec.priorityClassName = hihg -> high",
    ]);
    const { problems } = admit(pod("priorityClassName: high, priority: 5"));
    expectProblems(problems, ["scenario.yaml error Pod default/p: spec.priority = 5"]);
    expect(problems[0]?.message).toContain("1000");
  });
});

describe("Default tolerations", () => {
  const keys = (spec: PodSpec): string[] =>
    spec.tolerations.map(({ key, tolerationSeconds }) => `${key}=${tolerationSeconds}`);
  const NOT_READY = "node.kubernetes.io/not-ready";
  const UNREACHABLE = "node.kubernetes.io/unreachable";

  it("are 300 s for not-ready and unreachable nodes, unless the pod has its own", () => {
    expect(keys(podSpec(""))).toEqual([`${NOT_READY}=300`, `${UNREACHABLE}=300`]);
    const own = `tolerations: [{key: ${UNREACHABLE}, operator: Exists, effect: NoExecute, tolerationSeconds: 10}]`;
    expect(keys(podSpec(own))).toEqual([`${UNREACHABLE}=10`, `${NOT_READY}=300`]);
    expect(keys(podSpec(`tolerations: [{key: ${NOT_READY}, operator: Exists}]`))).toEqual([
      `${NOT_READY}=undefined`,
      `${UNREACHABLE}=300`,
    ]);
    expect(keys(podSpec("tolerations: [{operator: Exists}]"))).toEqual(["=undefined"]);
    // A toleration for another effect of the same taint does not count.
    expect(
      keys(podSpec(`tolerations: [{key: ${NOT_READY}, operator: Exists, effect: NoSchedule}]`)),
    ).toHaveLength(3);
  });

  it("are added to templates except a DaemonSet's, and can be disabled", () => {
    const owner = (kind: string): string =>
      `kind: ${kind}\nmetadata: {name: a}\nspec:\n  selector: {matchLabels: {a: b}}\n  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c}]}}\n`;
    const { objects } = admit(`${owner("Deployment")}---\n${owner("DaemonSet")}`);
    const counts = objects.map((object) =>
      isWorkload(object) ? object.template.spec.tolerations.length : -1,
    );
    expect(counts).toEqual([2, 0]);
    const off = admitObjects(objectsOf(owner("Deployment")), { file: "f" }, new Problems());
    expect(off[0]).toMatchObject({ template: { spec: { tolerations: [], priority: 0 } } });
  });
});

describe("PodTolerationRestriction", () => {
  const MEMORY_PRESSURE = "node.kubernetes.io/memory-pressure";

  it.each([
    ["a Burstable pod", "{name: c, resources: {requests: {cpu: 1m}}}", "", 1],
    ["a BestEffort pod", "{name: c}", "", 0],
    [
      "a pod with its own toleration",
      "{name: c, resources: {requests: {cpu: 1m}}}",
      `{key: ${MEMORY_PRESSURE}}`,
      1,
    ],
  ])("decides whether %s tolerates memory pressure", (_, container, own, count) => {
    const text = `kind: Pod\nmetadata: {name: p}\nspec: {containers: [${container}], tolerations: [${own.replace("}", ", operator: Exists}")}]}\n`;
    const tolerations = (podTolerationRestriction: boolean): readonly unknown[] => {
      const options = { file: "f", podTolerationRestriction };
      const [pod] = admitObjects(objectsOf(text), options, new Problems());
      return pod?.kind === "Pod" ? pod.spec.tolerations : [];
    };
    expect(tolerations(true)).toHaveLength(count);
    // The plugin is off by default, so nothing is added.
    expect(tolerations(false)).toHaveLength(own === "" ? 0 : 1);
  });
});

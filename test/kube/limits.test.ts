import { describe, expect, it } from "vitest";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { admitObjects, DEFAULT_ADMISSION, withinQuotas } from "../../src/kube/rules/admission.ts";
import { objectsOf, podJson } from "../snapshot/support.ts";

const range = (...limits: object[]) => ({
  apiVersion: "v1",
  kind: "LimitRange",
  metadata: { name: "limits" },
  spec: { limits },
});
const quota = (hard: object) => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { name: "team" },
  spec: { hard },
});

function admitted(items: readonly object[]): { objects: readonly KubernetesObject[]; messages: string[] } {
  const problems = new Problems();
  const objects = admitObjects(objectsOf(items as never), { ...DEFAULT_ADMISSION, file: "f" }, problems);
  const warn = (message: string) =>
    problems.add({ file: "f", path: "", message, severity: "warning", warning: "noEffect" });
  return { objects: withinQuotas(objects, warn), messages: problems.list().map(formatProblem) };
}

function requestsOf(objects: readonly KubernetesObject[]) {
  return objects.flatMap((object) =>
    object.kind === "Pod" ? object.spec.containers.map(({ resources }) => resources) : [],
  );
}

const CPU = 1_000_000_000n;

describe("a LimitRange", () => {
  it("sets default requests and limits for containers that have none", () => {
    const item = { type: "Container", defaultRequest: { cpu: "100m" }, default: { cpu: "500m" } };
    const { objects } = admitted([range(item), podJson("a"), podJson("b", { cpu: "1" })]);
    expect(requestsOf(objects)).toEqual([
      { requests: { cpu: CPU / 10n }, limits: { cpu: CPU / 2n } },
      { requests: { cpu: CPU }, limits: { cpu: CPU / 2n } },
    ]);
  });

  it("uses the maximum as the default limit and request if no default is set", () => {
    const { objects } = admitted([range({ type: "Container", max: { cpu: "2" } }), podJson("a")]);
    expect(requestsOf(objects)).toEqual([{ requests: { cpu: 2n * CPU }, limits: { cpu: 2n * CPU } }]);
  });

  it("rejects pods outside its bounds, but only in its own namespace", () => {
    const item = { type: "Container", max: { cpu: "500m" } };
    const big = podJson("big", { cpu: "1" });
    const { messages } = admitted([range(item), big, podJson("other", { cpu: "1", namespace: "else" })]);
    // Verbatim from kube-apiserver.
    const refusal = "maximum cpu usage per Container is 500m, but request is 1";
    expect(messages).toEqual([expect.stringMatching(`^f: Pod default/big: spec: .*${refusal}$`)]);
    expect(messages[0]).toMatchSnapshot();
  });
});

describe("a ResourceQuota", () => {
  const web = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "web" },
    spec: {
      replicas: 10,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: { containers: [{ name: "c", image: "i", resources: { requests: { cpu: "300m" } } }] },
      },
    },
  };

  it("warns about a workload that does not fit, and keeps its replicas", () => {
    const { objects, messages } = admitted([quota({ "requests.cpu": "2", pods: "9" }), web]);
    expect(objects.find(({ kind }) => kind === "Deployment")).toMatchObject({ replicas: 10 });
    // Verbatim from kube-apiserver.
    const refusal =
      "exceeded quota: team, requested: requests.cpu=300m, used: requests.cpu=1800m, limited: requests.cpu=2";
    expect(messages).toEqual([
      expect.stringMatching(`^f: warning: Deployment default/web: 6 of 10 .*${refusal}$`),
    ]);
    expect(messages[0]).toMatchSnapshot();
  });

  it("requires pods to specify the resources that it limits", () => {
    const { messages } = admitted([quota({ memory: "1Gi" }), web]);
    expect(messages[0]).toMatch(/ 0 of 10 .*failed quota: team: must specify memory/);
  });
});

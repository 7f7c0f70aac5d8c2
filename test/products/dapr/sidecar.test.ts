import { expect, it } from "vitest";
import { parseQuantity } from "../../../src/base/units/quantity.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { isWorkload } from "../../../src/kube/rules/workload-kinds.ts";
import { reducedManifests } from "../../../src/scenario/init/piped.ts";
import { app, company } from "../../outages/company.ts";
import { object, withPodAnnotations } from "../../scenario/evidence/objects.ts";

const ENABLED = { "dapr.io/enabled": "true" };
const web = (annotations: object, pod = {}) => withPodAnnotations(app("web", 1, { pod }), annotations);

function cpuRequests(objects: readonly object[]) {
  const { containers = [] } = company(1, objects).model.objects.find(isWorkload)?.template.spec ?? {};
  return containers.filter(({ name }) => name === "daprd").map(({ resources }) => resources.requests.cpu);
}

it.each<[object, (string | undefined)[]]>([
  [ENABLED, [undefined]],
  [{ "dapr.io/enabled": "false" }, []],
  [{ "dapr.io/enabled": "yes", "dapr.io/sidecar-cpu-request": "50m" }, ["50m"]],
  [{ ...ENABLED, "dapr.io/sidecar-cpu-limit": "300m" }, ["300m"]],
  [{ ...ENABLED, "linkerd.io/inject": "enabled", "dapr.io/sidecar-memory-request": "1Gi" }, [undefined]],
])(
  "the annotations %j give sidecars with the CPU requests %j, also in a reduced copy",
  (annotations, requests) => {
    const copy = reducedManifests(web(annotations).map((data) => generatedDocument("", data)));
    for (const objects of [web(annotations), copy])
      expect(cpuRequests(objects)).toEqual(requests.map((text) => text && parseQuantity(text)));
  },
);

it("a pod that has the sidecar gets no second one", () => {
  const containers = [{ name: "daprd", image: "daprd", resources: { requests: { cpu: "2" } } }];
  expect(cpuRequests(web(ENABLED, { containers }))).toEqual([parseQuantity("2")]);
});

it("a LimitRange that only the sidecar breaks refuses no scenario", () => {
  const range = object("v1", "LimitRange", "least", {
    spec: { limits: [{ type: "Container", min: { cpu: "100m" } }] },
  });
  const { unmodelled } = company(1, [...web({ ...ENABLED, "dapr.io/sidecar-cpu-request": "50m" }), range]);
  expect(unmodelled).toMatchObject([{ message: expect.stringContaining("Dapr") }]);
});

it("Dapr's routing gets a warning only if the scenario has calls", () => {
  const warnings = (calls: object[]) =>
    company(1, [...web(ENABLED), ...app("db", 1)], {}, { calls }).unmodelled ?? [];
  expect(warnings([])).toEqual([]);
  expect(warnings([{ from: "deployment/default/web", to: "default/db" }])).toHaveLength(1);
});

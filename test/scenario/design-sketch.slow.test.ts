import { describe, expect, it } from "vitest";
import { fileSource } from "../../src/kube/read/files.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { memory, WEB_MANIFEST } from "./support.ts";

describe("the original design sketch of the format", () => {
  const sketch = fileSource().readFile("../shared/design/scenario-sketch.yaml");
  it.skipIf(sketch === undefined)(
    sketch === undefined ? "still compiles (skipped: ../shared is not there)" : "still compiles",
    () => {
      const named = (text: string, name: string) =>
        text
          .replaceAll(/name: web$/gm, `name: ${name}`)
          .replaceAll(`name: ${name}\nspec`, `name: ${name}\n  namespace: shop\nspec`);
      const configuration = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
      const files = {
        "s.yaml": sketch ?? "",
        "manifests/shop/frontend.yaml": named(WEB_MANIFEST, "frontend"),
        "manifests/batch/report.yaml":
          "apiVersion: batch/v1\nkind: Job\nmetadata: { name: report }\nspec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: b }] } } }\n",
        "profiles/default.yaml": configuration,
        "profiles/most-allocated.yaml": configuration,
      };
      const { compiled, problems } = loadScenario("s.yaml", memory(files));
      expect(problems.list().map(formatProblem)).toEqual([]);
      expect(compiled?.policies.map(({ name }) => name)).toEqual(["default", "bin-packing", "best-fit"]);
      expect(compiled?.model.topology.nodes).toHaveLength(106);
      expect(compiled?.model.failures).toHaveLength(107);
    },
  );
});

/** Compares a scenario that names a chart or an overlay with one that lists the output of the real program. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { assessFiles } from "../../../src/app/experiments/assess.ts";
import { writeYaml } from "../../../src/kube/read/yaml.ts";
import { app, chart, type Files } from "../../check/repository/in-memory.ts";
import { isOnPath } from "../../real-api-server.ts";
import { repository } from "../../repository/render/support.ts";

const hook = (name: string): string => `---
apiVersion: v1
kind: Pod
metadata: { name: ${name}, annotations: { helm.sh/hook: ${name} } }
spec: { restartPolicy: Never, containers: [{ name: main, image: registry.example/hook }] }
`;

const FILES: Files = {
  ...chart("web"),
  "web/templates/hooks.yaml": hook("test") + hook("pre-delete"),
  "production.yaml": "replicas: 3\n",
  "base/kustomization.yaml": "resources: [web.yaml]",
  "base/web.yaml": app("web", 1, ""),
  "live/kustomization.yaml":
    "{ resources: [../base], namespace: default, replicas: [{ name: web, count: 3 }] }",
};

function scenario(entry: unknown): string {
  const nodePools = [{ name: "pool", count: 1, allocatable: { cpu: 4, memory: "8Gi" } }];
  const spec = {
    horizon: "4m",
    replications: 2,
    topology: { sites: [{ name: "region", centres: ["a", "b", "c"].map((name) => ({ name, nodePools })) }] },
    workload: { manifests: [entry], traffic: [{ service: "default/web", from: { a: "10/s" } }] },
    failures: [{ name: "loss", kind: "power", scope: { centre: "b" }, at: "1m" }],
    objectives: [{ metric: "rto", of: "service/default/web", atMost: "10s" }],
  };
  return writeYaml({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "shop" },
    spec,
  });
}

async function resultsOf(root: string, entry: unknown) {
  const file = join(root, "scenario.yaml");
  writeFileSync(file, scenario(entry));
  const { details } = await assessFiles(file, { workers: 0 });
  if (details.kind !== "Scenario") throw new Error("expected the results of a scenario");
  const runs = details.result.replications.map(({ digest, metrics }) => ({ digest, metrics }));
  return { runs, verdict: details.answer.verdict, objectives: details.answer.objectives };
}

describe.skipIf(!isOnPath("helm") || !isOnPath("kustomize"))("the rendered and the unrendered form", () => {
  it.each([
    [
      "helm",
      ["template", "web", "web", "--values", "production.yaml"],
      { chart: "web", values: ["production.yaml"] },
    ],
    ["kustomize", ["build", "live"], { kustomization: "live" }],
  ])("have the same results with %s", async (program, args, entry) => {
    const root = repository(FILES);
    writeFileSync(join(root, "all.yaml"), execFileSync(program, args, { cwd: root }));
    const unrendered = await resultsOf(root, entry);
    expect(unrendered.runs).toHaveLength(2);
    expect(unrendered.verdict.status).toBe("fail");
    expect(unrendered).toEqual(await resultsOf(root, "all.yaml"));
  });
});

/** Each test writes changes into a chart or an overlay, applies the patch with Git, and compares the rendered result with the simulated one. */

import { execSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { ChangeSet } from "../../../src/remedies/fixes/change-set.ts";
import type { Change, DiagnosedNeed } from "../../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../../src/remedies/fixes/table.ts";
import { describedChanges } from "../../../src/remedies/improvements/described-changes.ts";
import { type Edit, keyOfManifest, manifestKey } from "../../../src/remedies/manifests/edits.ts";
import { fixFiles } from "../../../src/remedies/patch/fix-files.ts";
import { asRendered, sourcePatchOf } from "../../../src/repository/fixes/scenario-writer.ts";
import { partly } from "../../hand-made.ts";
import { isOnPath } from "../../real-api-server.ts";
import { budgetBeside, changedLines, deployment, Project, scenario, service, set, WEB } from "./project.ts";

const PASSWORD = "hunter2-of-the-shop";
const WANTED = partly<DiagnosedNeed>({ fix: "replicas", subject: "deployment/default/web" });
const POD = ["spec", "template", "spec"];
const MAIN = [...POD, "containers", 0];
const replicas = (count: number) => [set(WEB, ["spec", "replicas"], count)];
const preStop = [set(WEB, [...MAIN, "lifecycle", "preStop"], { sleep: { seconds: 5 } })];
const toleration = { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" };
const tolerations = [set(WEB, [...POD, "tolerations"], [{ ...toleration, tolerationSeconds: 30 }])];
const spread = set(
  WEB,
  [...POD, "topologySpreadConstraints"],
  [
    {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable: "ScheduleAnyway",
      labelSelector: { matchLabels: { "app.kubernetes.io/name": "web" } },
    },
  ],
);

function projectWith(entry: string, files: Readonly<Record<string, string>>): Project {
  const project = new Project({
    "scenario.yaml": scenario(`  workload:\n    manifests:\n      - ${entry}\n`),
    ...files,
  });
  execSync("git init -q", { cwd: project.folder });
  return project;
}

function application(name: string, path: string, helm = ""): string {
  return `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ${name}}
spec: {source: {repoURL: "https://example.org/shop/work", path: ${path}, helm: {${helm}}}}\n`;
}

/** Each list of edits is one change. */
async function fix(project: Project, ...proposed: (Edit[] | Pick<Change, "edits" | "topic">)[]) {
  let changes = new ChangeSet(await project.open());
  for (const [index, edits] of proposed.entries()) {
    const change = { summary: `change ${index}`, caveats: [], ...(Array.isArray(edits) ? { edits } : edits) };
    changes = await asRendered(changes.with(WANTED, [() => change]) ?? expect.unreachable());
  }
  const patched = changes.withoutWorkByHand();
  const fixes = fixFiles(patched.files, patched.files, await sourcePatchOf(patched));
  await project.apply(patched.files, fixes);
  expect(fixes.described).toEqual([]);
  expect(fixes.patch + project.read("results/x/fixed.yaml")).not.toContain(PASSWORD);
  const files = Array.from(fixes.patch.matchAll(/^\+\+\+ b\/(.*)/gm), ([, file]) => file);
  const byHand = changes.shown().flatMap(({ whyByHand }) => whyByHand ?? []);
  const shown = changes.shown();
  return { fixes, files, byHand, shown, described: describedChanges(shown, changes.files) };
}

describe.skipIf(!isOnPath("helm"))("the patch for a chart", () => {
  const VALUES = `dsn: ${PASSWORD}\nreplicaCount: 1\ndb:\n  password: ${PASSWORD}\n`;
  function chart(entry: string, files: Readonly<Record<string, string>> = {}): Project {
    const project = projectWith(entry, files);
    execSync("helm create web", { cwd: project.folder });
    return project;
  }

  it("edits the values file, and leaves a field without a value to people", async () => {
    const project = chart("{ chart: web, values: [prod.yaml] }", {
      "prod.yaml": `${VALUES}resources: {requests: {cpu: 100m}}\n`,
    });
    const { files, byHand, shown } = await fix(
      project,
      replicas(2),
      { edits: [spread], topic: "spread" },
      preStop,
      replicas(3),
      tolerations,
      [set(WEB, [...MAIN, "resources", "requests", "cpu"], "250m")],
      [set(WEB, [...MAIN, "livenessProbe", "failureThreshold"], 6)],
      [set(WEB, [...MAIN, "imagePullPolicy"], "Always")],
    );
    expect(files).toEqual(["prod.yaml"]);
    expect(parse(project.read("prod.yaml"))).toMatchObject({
      replicaCount: 3,
      affinity: { podAntiAffinity: {} },
      tolerations: [toleration],
      resources: { requests: { cpu: "250m" } },
      livenessProbe: { failureThreshold: 6 },
      image: { pullPolicy: "Always" },
    });
    expect(shown[1]?.summary).toBe("change 1 (podAntiAffinity)");
    expect(byHand).toEqual([
      expect.stringMatching(/lifecycle\. Change the template web\/templates\/deployment/),
    ]);
  });

  it("requires a spread as a podAntiAffinity, because the chart has no value for constraints", async () => {
    const project = chart("{ chart: web, values: [prod.yaml] }", { "prod.yaml": "replicaCount: 2\n" });
    const original = new ChangeSet(await project.open());
    const { model } = (await original.files.compile()).compiled;
    const wanted = { ...WANTED, fix: "spread" as const, model, failures: [] };
    const required = FIXES.spread.alternatives
      .slice(2)
      .flatMap((alternative) => original.with(wanted, alternative) ?? []);
    const shown = (await Promise.all(required.map(asRendered))).flatMap((changes) => changes.shown());
    expect(shown.filter(({ isWorkByHand }) => !isWorkByHand)).toMatchObject([
      { summary: expect.stringContaining("required podAntiAffinity") },
    ]);
    expect(shown[0]?.whyByHand).toContain("web/templates/deployment.yaml");
  });

  it("edits the chart's values.yaml only if no other environment builds on it", async () => {
    expect((await fix(chart("{ chart: web }"), replicas(2))).files).toEqual(["web/values.yaml"]);
    const withPassword = chart(`{ chart: web, set: { dsn: ${PASSWORD} } }`);
    expect((await fix(withPassword, replicas(2))).files).toEqual(["web/values.yaml"]);
    for (const entry of ["{ chart: web }", "{ chart: web, values: [web/values.yaml] }"]) {
      const project = chart(entry, { "values/web-staging.yaml": "image: {tag: next}\n" });
      project.write("web/values-staging.yaml", "image: {tag: next}\n");
      const { fixes } = await fix(project, replicas(2));
      expect(changedLines(fixes).at(-1)).toContain("set: {replicaCount: 2}");
    }
  });

  it("edits no values on which an umbrella chart or another stage builds", async () => {
    const umbrella = 'name: shop\ndependencies: [{ name: web, repository: "file://../web" }]\n';
    const subchart = chart("{ chart: web }", { "shop/Chart.yaml": umbrella });
    expect((await fix(subchart, replicas(2))).files).toEqual(["scenario.yaml"]);
    const base = chart("{ chart: web, values: [deploy/values.yaml] }", {
      "deploy/values.yaml": "replicaCount: 1\n",
      "deploy/values-staging.yaml": "image: {tag: next}\n",
    });
    expect((await fix(base, replicas(2))).byHand).toEqual([expect.stringContaining("values-staging.yaml")]);
  });

  it("edits the base that decides a value, unless another stage builds on it", async () => {
    const layered = (files: Readonly<Record<string, string>>): Project =>
      chart("{ chart: web, values: [deploy/values.yaml, deploy/values-prod.yaml] }", {
        "deploy/values.yaml": "replicaCount: 1\n",
        "deploy/values-prod.yaml": "image: {tag: stable}\n",
        ...files,
      });
    expect((await fix(layered({}), replicas(2))).files).toEqual(["deploy/values.yaml"]);
    const shared = layered({ "deploy/values-dev.yaml": "image: {tag: next}\n" });
    expect((await fix(shared, replicas(2))).files).toEqual(["deploy/values-prod.yaml"]);
  });

  it("leaves it alone if a deployer builds on it, and then states that the set must be deployed", async () => {
    const asSimulated = chart("{ chart: web }", { "argocd/web.yaml": application("web", "web") });
    expect((await fix(asSimulated, replicas(2))).files).toEqual(["web/values.yaml"]);
    const project = chart("{ chart: web }", {
      "argocd/web.yaml": application("web", "web", "valuesObject: {a: 1}"),
    });
    expect((await fix(project, replicas(2))).files).toEqual(["scenario.yaml"]);
    const { compiled } = await (await project.open()).compile();
    expect(compiled.assumptions?.filter(({ decidesResult }) => decidesResult)).toMatchObject([
      { text: expect.stringContaining("replicaCount") },
    ]);
  });

  it.each([
    ["[values-dev.yaml]", ["web/values-prod.yaml"]],
    ["[values-prod.yaml, values-dev.yaml]", []],
  ])("of an Application below another one, if dev has the values %s, edits %j", async (ofDev, edited) => {
    const project = chart("{ manifests: [argocd/prod.yaml] }", {
      "root.yaml": application("root", "argocd"),
      "argocd/prod.yaml": application("web", "web", "valueFiles: [values-prod.yaml]"),
      "argocd/dev.yaml": application("web-dev", "web", `valueFiles: ${ofDev}`),
    });
    project.write("web/values-prod.yaml", "replicaCount: 1\n");
    project.write("web/values-dev.yaml", "image: {tag: next}\n");
    expect((await fix(project, replicas(2))).files).toEqual(edited);
  });

  it("edits the set that decides the value, unless its line has a credential", async () => {
    const entry = (values: string) => `chart: web\n        values: [prod.yaml]\n        set:${values}`;
    const inBlock = entry(`\n          dsn: ${PASSWORD}\n          replicaCount: 1`);
    const { files } = await fix(chart(inBlock, { "prod.yaml": VALUES }), replicas(2), tolerations);
    expect(files).toEqual(["scenario.yaml", "prod.yaml"]);
    const inFlow = entry(` { dsn: ${PASSWORD}, replicaCount: 1 }`);
    const { byHand } = await fix(chart(inFlow, { "prod.yaml": VALUES }), replicas(2));
    expect(byHand).toEqual([
      expect.stringMatching(/replicaCount in scenario.yaml:\d+.*may hold a credential/),
    ]);
  });

  it("simulates the budget that the chart adds, and refuses a value that changes another workload", async () => {
    const budget = `{{- if gt (int .Values.replicaCount) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: of-chart}
spec: {minAvailable: {{ sub .Values.replicaCount 1 }}, selector: {matchLabels: {app.kubernetes.io/name: web}}}
{{- end }}\n`;
    const project = chart("{ chart: web, values: [prod.yaml] }", { "prod.yaml": VALUES });
    project.write("web/templates/budget.yaml", budget);
    project.write(
      "web/templates/api.yaml",
      `${deployment("api")}      tolerations: {{ toJson .Values.tolerations }}\n`,
    );
    const { shown, byHand } = await fix(project, replicas(2), replicas(3), tolerations);
    expect(shown[1]?.summary).toBe("change 1, with the chart's PodDisruptionBudget");
    expect(byHand).toEqual([
      expect.stringMatching(/Deployment api differs\. Change web\/templates\/deployment/),
    ]);
  });

  it("edits the HelmRelease of the simulated cluster", async () => {
    const release = `apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: work, namespace: default}
spec: {url: "https://example.org/shop/work"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: default}
spec:
  chart: {spec: {chart: ./web, sourceRef: {kind: GitRepository, name: work}}}
  values:
${VALUES.replaceAll(/^(?=.)/gm, "    ")}`;
    const project = chart("{ manifests: [release.yaml] }", { "release.yaml": release });
    expect((await fix(project, replicas(2), tolerations)).files).toEqual(["release.yaml"]);

    const inOverlay = chart("{ kustomization: prod }", {
      "base/release.yaml": release,
      "base/kustomization.yaml": "resources: [release.yaml]\n",
      "prod/kustomization.yaml": "resources: [../base]\n",
    });
    expect((await fix(inOverlay, replicas(2))).files).toEqual(["prod/kustomization.yaml"]);
  });
});

describe.skipIf(!isOnPath("kustomize") && !isOnPath("kubectl"))("the patch for an overlay", () => {
  const VARIABLES = `env:\n  - name: DSN\n    value: ${PASSWORD}\n  - name: MODE\n    value: "false"\n`;
  const BASE = {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": `${deployment("web", VARIABLES)}---\n${service("web")}`,
  };
  const overlay = (rest = "") => `resources:\n  - ../base\n${rest}`;

  it("makes every kind of edit in the overlay, and none in the base", async () => {
    const project = projectWith("{ kustomization: prod }", { ...BASE, "prod/kustomization.yaml": overlay() });
    const priority = {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "high" },
      value: 1000,
    };
    const { files, byHand } = await fix(
      project,
      replicas(3),
      replicas(4),
      preStop,
      tolerations,
      [budgetBeside(WEB)],
      [set(WEB, [...MAIN, "resources", "requests", "cpu"], "1500m")],
      [set(WEB, [...MAIN, "env", 1, "value"], "true")],
      [set(manifestKey("", "Service", "", "web"), ["spec", "trafficDistribution"], "PreferClose")],
      [
        set(
          manifestKey("", "Service", "", "web"),
          ["metadata", "annotations", "service.kubernetes.io/topology-mode"],
          "Auto",
        ),
      ],
      [
        { op: "create", object: keyOfManifest(priority), manifest: priority, beside: WEB },
        set(WEB, [...POD, "priorityClassName"], "high"),
      ],
    );
    expect(byHand).toEqual([]);
    expect(files.toSorted()).toEqual([
      "prod/high-priorityclass.yaml",
      "prod/kustomization.yaml",
      "prod/web-poddisruptionbudget.yaml",
    ]);
    expect(parse(project.read("prod/kustomization.yaml")).replicas).toEqual([{ name: "web", count: 4 }]);
  });

  it("does not edit a kustomization on which another environment builds", async () => {
    const files = { ...BASE, "staging/kustomization.yaml": overlay() };
    // A scenario outside the repository has the second path.
    for (const path of ["base", "../work/base"]) {
      const { byHand } = await fix(projectWith(`{ kustomization: ${path} }`, files), replicas(3));
      expect(byHand).toEqual([expect.stringMatching(/^base\/web.yaml also serves \S*staging, /)]);
    }
  });

  it("edits a resource in JSON", async () => {
    const project = projectWith("{ kustomization: prod }", {
      "prod/kustomization.yaml": "resources: [web.json]\n",
      "prod/web.json": `${JSON.stringify(parse(deployment("web", VARIABLES)), null, 4)}\n`,
    });
    const { files, fixes } = await fix(project, replicas(3), tolerations, [budgetBeside(WEB)]);
    expect(files).toEqual(["prod/web.json"]);
    expect(changedLines(fixes)).toContain('+        "replicas": 3,');
  });

  it("names the folder of an overlay that is outside that of the scenario", async () => {
    const project = projectWith("", {
      ...BASE,
      "prod/kustomization.yaml": overlay(),
      "study/scenario.yaml": scenario("  workload: { manifests: [{ kustomization: ../prod }] }\n"),
    });
    const proposed = new ChangeSet(await project.open("study/scenario.yaml")).with(WANTED, [
      () => ({ summary: "more replicas", caveats: [], edits: replicas(3) }),
    ]);
    const changes = await asRendered(proposed ?? expect.unreachable());
    expect(describedChanges(changes.shown(), changes.files)).toMatchObject([
      { edits: [{ file: "../prod/kustomization.yaml" }], costs: [] },
    ]);
  });

  it("gives each cluster the edit in its overlay, and lowers no replicas", async () => {
    const cluster = (name: string) =>
      `    - { name: in-${name}, centres: [${name}], workload: { manifests: [{ kustomization: ${name} }] } }\n`;
    const project = projectWith("", {
      ...BASE,
      "scenario.yaml": scenario(`  clusters:\n${cluster("a")}${cluster("b")}`),
      "a/kustomization.yaml": overlay("replicas: [{name: web, count: 5}]\n"),
      "b/kustomization.yaml": overlay(),
    });
    const { files, described } = await fix(project, replicas(3), tolerations);
    expect(files).toEqual(["a/kustomization.yaml", "b/kustomization.yaml"]);
    expect(described.map(({ edits, costs }) => [edits[0]?.file, ...costs])).toEqual([
      ["b/kustomization.yaml"],
      ["a/kustomization.yaml", expect.stringContaining("b/kustomization.yaml too")],
    ]);
    expect(
      ["a", "b"].map((name) => parse(project.read(`${name}/kustomization.yaml`)).replicas[0].count),
    ).toEqual([5, 3]);
  });

  it("does not edit a folder that Flux also sends to a cluster which is not simulated", async () => {
    const apps = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps, namespace: flux-system}
spec: {path: ./base, sourceRef: {kind: GitRepository, name: flux-system}}\n`;
    const files = { ...BASE, "clusters/production/apps.yaml": apps };
    const entry = "{ manifests: [clusters/production] }";
    expect((await fix(projectWith(entry, files), replicas(3))).files).toEqual(["base/web.yaml"]);
    for (const named of [entry, "{ kustomization: base }"]) {
      const project = projectWith(named, { ...files, "clusters/staging/apps.yaml": apps });
      expect((await fix(project, replicas(3))).byHand).toEqual([
        expect.stringMatching(/also serves .*clusters\/staging\/apps.yaml, which was not simulated/),
      ]);
    }
  });
});

/** Tests what `initScenario` makes of its paths, and what it says about the scenario that it writes. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { type InitOptions, initScenario } from "../../../src/app/experiments/init/init.ts";
import { validateFiles } from "../../../src/app/experiments/validate.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { parseScenario } from "../../../src/scenario/scenario.ts";
import { application } from "../../check/fixes/applications.ts";
import { object } from "../../check/repository/in-memory.ts";
import { type Files, repository } from "../../repository/render/support.ts";
import { configMap } from "../../scenario/evidence/objects.ts";
import { workload } from "../../scenario/init/fixtures.ts";
import { eksNode, kubectlList, storageClass } from "./kubectl-output.ts";

const NODE_POOL = `apiVersion: karpenter.sh/v1
kind: NodePool
metadata: { name: main }
spec: { template: { spec: { requirements: [], nodeClassRef: { group: karpenter.k8s.aws } } } }
`;

it("does not count the nodes that a NodePool may launch later", async () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-init-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "app.yaml");
  writeFileSync(file, `${application("web")}\n---\n${NODE_POOL}`);
  const { nodes, assumptions } = await initScenario([file], { out: join(folder, "out"), warn: () => {} });
  expect(assumptions.map(({ text }) => text)).toContain(`${nodes} nodes in 3 zones`);
});

const WEB = application("web");
const CHART = {
  "chart/Chart.yaml": "apiVersion: v2\nname: cart\nversion: 1.0.0\n",
  "chart/templates/cart.yaml": application("cart"),
};

function overlays(...names: string[]): Files {
  const files = names.map((name) => [
    `overlays/${name}/kustomization.yaml`,
    `resources: [../../base]\nnamespace: ${name}\n`,
  ]);
  return {
    "base/kustomization.yaml": "resources: [web.yaml]\n",
    "base/web.yaml": WEB,
    ...Object.fromEntries(files),
  };
}

/** `folder` is two levels below the root. */
function including(folder: string, included: string): Files {
  return { [`${folder}/kustomization.yaml`]: `resources: [../../${included}]\n` };
}

function argoApplication(name: string, source: string): string {
  return `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: { name: ${name}, namespace: argocd }
spec: { source: ${source}, destination: { server: "https://kubernetes.default.svc", namespace: shop } }
---
`;
}

/** Runs `init` on a machine without helm and kustomize. */
function initIn(files: Files, paths: readonly string[], options: Partial<InitOptions> = {}) {
  const root = repository({ ".git/HEAD": "", ...files });
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  const file = join(root, "study/scenario.yaml");
  const warnings: string[] = [];
  const result = initScenario(
    paths.map((path) => join(root, path)),
    { out: join(root, "study"), warn: (line) => warnings.push(line), ...options },
  );
  const manifests = async (): Promise<string | undefined> => {
    await result;
    return /^ {4}manifests:(.*(?:\n {6}- .*)*)/m
      .exec(readFileSync(file, "utf8"))?.[1]
      ?.replace(/\s+/g, " ")
      .trim();
  };
  return { file, result, manifests, warnings, isWritten: () => existsSync(file) };
}

describe("A repository", () => {
  it("gives its only production environment, beside the manifests that are named with it", async () => {
    const files = { ...overlays("dev", "production"), "db.yaml": application("db") };
    const { manifests, result } = initIn(files, ["overlays", "db.yaml"]);
    expect(await manifests()).toBe('- { kustomization: "../overlays/production" } - "../db.yaml"');
    expect(await result).toMatchObject({ services: 2 });
    expect((await result).assumptions[0]?.text).toContain("production");
  });

  it("with several production environments needs --environment", async () => {
    const files = overlays("dev", "prod-eu", "prod-us");
    const refused = initIn(files, ["."]);
    await expect(refused.result).rejects.toThrow(/found prod-eu and prod-us; choose one with --environment/);
    expect(refused.isWritten()).toBe(false);
    await expect(initIn(files, ["."], { environment: "prod-e" }).result).rejects.toThrow(
      /did you mean "prod-eu"/,
    );
    expect(await initIn(files, ["."], { environment: "dev" }).manifests()).toBe(
      '- { kustomization: "../overlays/dev" }',
    );
  });

  it.each([
    { names: ["dev", "dev-dr", "prod", "prod-dr"], name: "prod", others: ["prod-dr", "dev", "dev-dr"] },
    { names: ["demo", "prod-eu"], name: "prod-eu", others: ["demo"] },
    { names: ["init-production", "production"], name: "production", others: ["init-production"] },
  ])("with $names gives $name, and names the others", async ({ names, name, others }) => {
    const { manifests, result } = initIn(overlays(...names), ["."]);
    expect(await manifests()).toBe(`- { kustomization: "../overlays/${name}" }`);
    expect((await result).environment).toEqual({ name, others });
  });

  it.each([[["blue", "green"]], [["eu-prod", "prod"]], [["prod-eu", "prod-tokyo"]], [["demo", "prod-dr"]]])(
    "with %j needs --environment",
    async (names) => {
      await expect(initIn(overlays(...names), ["."]).result).rejects.toThrow("choose one with --environment");
    },
  );

  it("has no gap for JSON that is no manifest", async () => {
    const schemas = { "export/schema.json": '{ "type": "array" }', "static/package.json": "{}" };
    const { result, file } = initIn({ ...overlays("prod", "dev"), ...schemas }, ["."]);
    await result;
    expect(readFileSync(file, "utf8")).not.toMatch(/export|static/);
  });

  it.each(["helmfile.yaml", "deploy/helmfile.yaml"])(
    "with charts names %s when it asks for an environment",
    async (helmfile) => {
      const other = Object.entries(CHART).map(([path, text]) => [`other-${path}`, text]);
      const { result } = initIn({ ...CHART, ...Object.fromEntries(other), [helmfile]: "" }, ["."]);
      await expect(result).rejects.toThrow(
        /helmfile\.yaml may deploy these charts together.*helmfile template/,
      );
    },
  );

  it("of plain manifests gives the folder of production", async () => {
    const files = {
      "k8s/dev/web.yaml": WEB,
      "k8s/prod/web.yaml": application("web", { spec: { replicas: 3 } }),
    };
    const { manifests, warnings } = initIn(files, ["."]);
    expect(await manifests()).toBe('["../k8s/prod"]');
    expect(warnings).toEqual([]);
  });

  it.each([
    ["overlays/staging", "overlays/production"],
    ["overlays/loadtest", "overlays/production"],
    ["k8s/staging", "k8s/prod-eu"],
  ])("gives production although %s includes %s", async (other, production) => {
    const files = { ...overlays(), ...including(production, "base"), ...including(other, production) };
    for (const options of [{}, { environment: production.endsWith("eu") ? "prod" : "production" }]) {
      const { manifests, warnings } = initIn(files, ["."], options);
      expect(await manifests()).toBe(`- { kustomization: "../${production}" }`);
      expect(warnings).toEqual([]);
    }
  });

  it("needs --environment if one production overlay includes another", async () => {
    const files = {
      ...overlays("production"),
      ...including("overlays/production-eu", "overlays/production"),
    };
    await expect(initIn(files, ["."]).result).rejects.toThrow("found production and production-eu");
  });

  it("gives the cluster that wraps the overlay of its own environment", async () => {
    const files = { ...overlays("production"), ...including("clusters/prod", "overlays/production") };
    expect(await initIn(files, ["."]).manifests()).toBe('- { kustomization: "../clusters/prod" }');
  });

  it.each([
    ["resources: [overlays/production]", '- { kustomization: "../overlays/production" }'],
    ["resources: [overlays/dev, overlays/production]", '- { kustomization: "../overlays/production" }'],
    [
      "resources: [overlays/production, db.yaml]",
      '- { kustomization: "../overlays/production" } - "../db.yaml"',
    ],
    ["{ resources: [overlays/production], namespace: shop }", '- { kustomization: ".." }'],
  ])("with %s at its root has the environment production", async (kustomization, expected) => {
    const files = {
      ...overlays("dev", "production"),
      ...(kustomization.includes("db") && { "db.yaml": application("db") }),
      "kustomization.yaml": kustomization,
    };
    for (const options of [{}, { environment: "production" }]) {
      const { manifests, warnings } = initIn(files, ["."], options);
      expect(await manifests()).toBe(expected);
      expect(warnings).toEqual([]);
    }
  });

  it.each([
    { folder: "overlays/staging", path: ".", stated: ["is staging,"] },
    { folder: "overlays/dev", path: "overlays/dev", stated: ["is dev,"] },
    { folder: "k8s/loadtest", path: ".", stated: ["is loadtest,"] },
    { folder: "overlays/production", path: ".", stated: [] },
    { folder: "overlays/eu", path: ".", stated: [] },
  ])("with only $folder states $stated beside each verdict", async ({ folder, path, stated }) => {
    const { assumptions } = await initIn({ ...overlays(), ...including(folder, "base") }, [path]).result;
    expect(assumptions.filter(({ text }) => text.includes("environment"))).toMatchObject(
      stated.map((words) => ({ text: expect.stringContaining(words), decidesResult: true })),
    );
  });

  it("gives the sources of its seatrial.yaml", async () => {
    const settings =
      "apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec: { sources: [{ kustomization: overlays/prod-us }] }\n";
    const { manifests } = initIn({ ...overlays("prod-eu", "prod-us"), "seatrial.yaml": settings }, ["."]);
    expect(await manifests()).toBe('- { kustomization: "../overlays/prod-us" }');
  });

  it("gives the objects of Argo CD, and names the chart that is not in it", async () => {
    const apps =
      argoApplication("web", '{ repoURL: "https://git.example/repo", path: base }') +
      argoApplication("cache", '{ repoURL: "https://charts.example", chart: redis, targetRevision: 1.0.0 }');
    const { manifests, warnings, result } = initIn({ ...overlays(), "apps.yaml": apps }, ["."]);
    expect(await manifests()).toBe('- { manifests: "../apps.yaml" }');
    expect(await result).toMatchObject({ services: 1 });
    expect(warnings).toEqual([expect.stringContaining("argocd/cache")]);
  });

  it.each([
    { chart: "grafana", namespace: "monitoring", address: "docs.monitoring.example", isIgnored: true },
    { chart: "grafana", namespace: "monitoring", address: "http://grafana.monitoring:80", isIgnored: false },
    { chart: "grafana", namespace: "shop", address: "none", isIgnored: false },
    { chart: "redis", namespace: "monitoring", address: "none", isIgnored: false },
  ])("with $chart in $namespace and the address $address ignores it: $isIgnored", async (row) => {
    const remote = `{ repoURL: "https://charts.example", chart: ${row.chart}, targetRevision: 1.0.0 }`;
    const files = {
      "web/web.yaml": WEB.replace(/namespace: \w+/g, "namespace: shop"),
      "web/config.yaml": `{ apiVersion: v1, kind: ConfigMap, metadata: { name: web }, data: { url: "${row.address}" } }`,
      "apps.yaml":
        argoApplication("web", '{ repoURL: "https://git.example/repo", path: web }') +
        argoApplication("tool", remote).replace("namespace: shop", `namespace: ${row.namespace}`),
    };
    const { file, result } = initIn(files, ["."]);
    await result;
    const problems = (await validateFiles([file])).flatMap((validated) => validated.problems.list());
    expect(readFileSync(file, "utf8").includes("ignores: [application/argocd/tool]")).toBe(row.isIgnored);
    expect(readFileSync(file, "utf8").includes("but keep")).toBe(row.isIgnored);
    expect(problems.some(({ isUnmodelled }) => isUnmodelled)).toBe(!row.isIgnored);
  });

  it("with only remote charts gives advice that needs no scenario", async () => {
    const flux = object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", {
      spec: { chart: { spec: { chart: "web", sourceRef: { kind: "HelmRepository", name: "charts" } } } },
    });
    const argo = argoApplication("web", '{ repoURL: "https://charts.example", chart: web }');
    for (const [deployer, field] of [
      [flux, "spec.chart.spec"],
      [argo, "repoURL"],
    ] as const) {
      const { result, warnings } = initIn({ "apps.yaml": deployer }, ["."]);
      await expect(result).rejects.toThrow(field);
      await expect(result).rejects.not.toThrow(/workload\.manifests|spec\.assumptions/);
      expect(warnings).toEqual([]);
    }
  });

  it("with many remote charts and nothing else names a few, and suggests a snapshot", async () => {
    const apps = [..."abcdefgh"].map((name) =>
      argoApplication(name, `{ repoURL: "https://charts.example", chart: ${name} }`),
    );
    const { result } = initIn({ "apps.yaml": apps.join("") }, ["."]);
    await expect(result).rejects.toThrow(/and 3 more; .*seatrial snapshot/);
    await expect(result).rejects.not.toThrow("argocd/h");
  });

  it.each(["argocd/web", "other/cart"])("names an Application of another repository in %s", async (path) => {
    const sent = (name: string, url: string): string =>
      argoApplication(name, `{ repoURL: "https://git.example/${url}", path: ${name} }`).replace(
        /server: "[^"]*"/,
        "name: production",
      );
    const files = {
      "web/web.yaml": WEB,
      "argocd/web.yaml": sent("web", "repo"),
      [`${path}-2.yaml`]: sent("cart", "cart"),
    };
    const { result, warnings } = initIn(files, ["."]);
    expect(await result).toMatchObject({ services: 1 });
    expect(warnings).toEqual([expect.stringContaining("application/argocd/cart")]);
  });

  async function omittedSources({ file, result }: ReturnType<typeof initIn>) {
    await result;
    const { scenario } = parseScenario(file, fileSource());
    return Object.fromEntries(
      (scenario?.scenario.spec.omittedSources ?? []).map(({ path, harmless }) => [
        path,
        harmless ? "harmless" : "gap",
      ]),
    );
  }

  it("leaves out a kustomization that fails, which is then a gap", async () => {
    const started = initIn({ "web.yaml": WEB, "db/kustomization.yaml": "resources: [absent.yaml]\n" }, ["."]);
    expect(await started.manifests()).toBe('["../web.yaml"]');
    expect(await omittedSources(started)).toEqual({ db: "gap" });
  });

  it("gives the chosen stage what no stage claims, and accounts for everything else", async () => {
    const files = {
      ...overlays("prod", "staging"),
      "platform/db/kustomization.yaml": "resources: [db.yaml]\n",
      "platform/db/db.yaml": application("db"),
      "platform/cache/aws/cache.yaml": application("cache"),
      "platform/cache/gcp/cache.yaml": application("cache"),
      "releases/helmfile.yaml": "",
      "releases/staging/helmfile.yaml": "",
    };
    const started = initIn(files, ["."], { environment: "prod" });
    expect(await started.manifests()).toContain("../platform/db");
    expect(await omittedSources(started)).toEqual({
      "overlays/staging": "harmless",
      "platform/cache/aws/cache.yaml": "gap",
      "platform/cache/gcp/cache.yaml": "gap",
      "releases/helmfile.yaml": "gap",
      "releases/staging/helmfile.yaml": "harmless",
    });
  });

  it.each([[["prod"]], [["prod", "staging"]]])(
    "states what it adds to %j, and leaves out the optional folders",
    async (stages) => {
      const files = {
        ...overlays(...stages),
        "platform/db/db.yaml": application("db"),
        "infra/queue/queue.yaml": application("queue"),
        "addons/cache/cache.yaml": application("cache"),
        "extras/tracing/tracing.yaml": application("tracing"),
        "ui/settings.json": "{}",
      };
      const started = initIn(files, ["."]);
      expect(await started.manifests()).not.toContain("extras");
      expect(await started.result).toMatchObject({ services: 4 });
      expect((await started.result).assumptions.map(({ text }) => text)).toContainEqual(
        expect.stringMatching(
          /: addons\/cache, infra\/queue and platform\/db .*delete it from workload.manifests/,
        ),
      );
      expect(await omittedSources(started)).toMatchObject({ "extras/tracing/tracing.yaml": "harmless" });
    },
  );

  it("says why a source is left out, with remedies for a scenario that name it", async () => {
    const files = {
      ...overlays("prod", "staging"),
      "platform/aws/cache.yaml": application("cache"),
      "platform/gcp/cache.yaml": application("cache"),
      "monitoring/values.yaml": "replicas: 2\n",
    };
    const { file, result } = initIn(files, ["."], { environment: "prod" });
    await result;
    const text = readFileSync(file, "utf8");
    expect(text).toMatch(/path: platform\/aws.*defines the \w+ cache, as platform\/gcp\S* does/);
    expect(text).toMatch(/remedy: "for monitoring\/values.yaml, .* workload.manifests"/);
  });

  it("ends the gap of an overlay once the scenario lists it", async () => {
    const overlay = (name: string): Files => ({
      [`platform/${name}/kustomization.yaml`]: "resources: [cache.yaml]\n",
      [`platform/${name}/cache.yaml`]: application("cache"),
    });
    const files = { ...overlays("prod", "staging"), ...overlay("aws"), ...overlay("gcp") };
    const { file, result } = initIn(files, ["."], { environment: "prod" });
    await result;
    const text = readFileSync(file, "utf8");
    writeFileSync(
      file,
      text.replace(
        /manifests:.*(?:\n {6}- .*)*/,
        "manifests: [{ kustomization: ../overlays/prod }, { kustomization: ../platform/aws }]",
      ),
    );
    const validated = await validateFiles([file]);
    const report = validated
      .flatMap(({ problems }) => problems.list().map(({ message }) => message))
      .join("\n");
    expect(report).toContain("platform/gcp is not simulated");
    expect(report).not.toContain("platform/aws is not simulated");
  });

  it("names a source from the root of the repository, if only a folder of it is given", async () => {
    const started = initIn({ "k8s/web.yaml": WEB, "k8s/db.jsonnet": "{}", "other/helmfile.yaml": "" }, [
      "k8s",
    ]);
    expect(await omittedSources(started)).toEqual({ "k8s/db.jsonnet": "gap" });
  });
});

describe("Without the programs", () => {
  it("a chart is an error that says how to install helm", async () => {
    const { result, isWritten } = initIn(CHART, ["chart"]);
    await expect(result).rejects.toThrow("https://helm.sh/docs/intro/install/");
    expect(isWritten()).toBe(false);
  });

  it.each<[string, Files]>([
    [
      "a kustomization with changes",
      { "k8s/kustomization.yaml": "resources: [web.yaml]\nreplicas: [{ name: web, count: 5 }]\n" },
    ],
    ["a chart beside manifests", CHART],
  ])("%s leaves the plain manifests, with a warning", async (_, files) => {
    const { manifests, warnings } = initIn({ "k8s/web.yaml": WEB, ...files }, ["."]);
    expect(await manifests()).toMatch(/^\["..\/k8s(?:\/web.yaml)?"\]$/);
    expect(warnings[0]).toContain("plain manifests");
    expect(warnings[1]).toMatch(/ to init .* installed$/);
  });
});

it("refuses --set without a chart", async () => {
  await expect(initIn({ "web.yaml": WEB }, ["web.yaml"], { set: ["a=1"] }).result).rejects.toThrow(
    /^--set: .* found 0$/,
  );
});

it("does not count a ConfigMap as ignored if a workload reads it", async () => {
  const container = { name: "main", image: "web:1", envFrom: [{ configMapRef: { name: "read" } }] };
  const objects = [
    workload("Deployment", "web", 1, { containers: [container] }),
    ...["read", "unread"].map((name) => configMap(name, { MODE: "fast" })),
  ];
  const { result, warnings } = initIn(
    { "app.yaml": objects.map((item) => JSON.stringify(item)).join("\n---\n") },
    ["."],
  );
  await result;
  expect(warnings).toContainEqual(expect.stringMatching(/ignored .*: 1 ConfigMap$/));
});

it("warns about an empty file only if the user names it", async () => {
  const warningsFor = async (paths: readonly string[]): Promise<string[]> => {
    const { result, warnings } = initIn({ "web.yaml": WEB, "cluster.yaml": "" }, paths);
    await result;
    return warnings;
  };
  expect(await warningsFor([".", "cluster.yaml"])).toEqual([
    expect.stringContaining("cluster.yaml: warning: it is empty"),
  ]);
  expect(await warningsFor(["."])).toEqual([]);
});

describe("The nodes of a running cluster", () => {
  const CLUSTER = kubectlList([
    eksNode(1, "a"),
    eksNode(2, "b"),
    storageClass("gp3", "ebs.csi.aws.com", true),
  ]);
  const STAGES = overlays("prod", "staging");

  it.each(["nodes.yaml", "base/nodes.yaml", "overlays/staging/nodes.yaml", "clusters/eu/nodes.yaml"])(
    "replace the guesses if %s is named beside its repository",
    async (path) => {
      const { file, result, warnings } = initIn({ ...STAGES, [path]: CLUSTER }, [".", path]);
      expect(await result).toMatchObject({
        nodes: 0,
        clusterNodes: 2,
        clusterStep: undefined,
        paths: [file],
      });
      expect((await result).environment).toEqual({ name: "prod", others: ["staging"] });
      expect(readFileSync(file, "utf8")).not.toContain(`path: ${path}`);
      expect(warnings).toEqual([]);
    },
  );

  it.each([
    { stages: ["prod"], path: "nodes.yaml", isUsed: true },
    { stages: ["prod", "staging"], path: "prod-nodes.yaml", isUsed: true },
    { stages: ["prod", "staging"], path: "nodes.yaml", isUsed: false },
    { stages: ["prod"], path: "staging/nodes.yaml", isUsed: false },
  ])("in $path beside $stages are used without being named: $isUsed", async ({ stages, path, isUsed }) => {
    const { result } = initIn({ ...overlays(...stages), [path]: CLUSTER }, ["."]);
    expect((await result).clusterNodes).toBe(isUsed ? 2 : 6);
  });

  it("are listed once if their file is named, and lies in the folder of the input", async () => {
    const { manifests } = initIn({ "web.yaml": WEB, "nodes.yaml": CLUSTER }, [".", "nodes.yaml"]);
    expect((await manifests())?.match(/nodes\.yaml/g)).toHaveLength(1);
  });

  it("are lost by their workloads if they are many in one zone", async () => {
    const nodes = kubectlList(Array.from({ length: 13 }, (_, index) => eksNode(index, "a")));
    const { file, result } = initIn({ "web.yaml": WEB, "nodes.yaml": nodes }, ["."]);
    expect(await result).toMatchObject({ clusterNodes: 13, zones: 1 });
    expect(readFileSync(file, "utf8")).toMatch(/scope: \{ nodeOf: deployment\/\w+\/web \}/);
  });
});

it.each([3, 20])("takes an eksctl file with %d nodes in one zone", async (desiredCapacity) => {
  const config = {
    apiVersion: "eksctl.io/v1alpha5",
    kind: "ClusterConfig",
    metadata: { name: "main", region: "eu-west-1" },
    managedNodeGroups: [
      { name: "apps", instanceType: "m5.large", desiredCapacity, availabilityZones: ["eu-west-1a"] },
    ],
  };
  const { result } = initIn({ "web.yaml": WEB, "eks.yaml": JSON.stringify(config) }, ["."]);
  expect(await result).toMatchObject({ clusterNodes: desiredCapacity, zones: 1, clusterStep: undefined });
});

import { execFileSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  type CheckManifestsOptions,
  checkManifests,
  checkOnce,
} from "../../../../src/app/experiments/check.ts";
import { fileSource } from "../../../../src/kube/read/files.ts";
import { isOnPath } from "../../../real-api-server.ts";
import {
  type Files,
  repository,
  shareProgramRuns,
  skipGarbageCollection,
} from "../../../repository/render/support.ts";
import { ZONE } from "../../fixes/applications.ts";
import { sharedResults } from "../../harness.ts";

const HOOK = "lifecycle: {preStop: {sleep: {seconds: 15}}}";

/** The tests differ in where the fields of this workload come from, so they share the results of its trials. */
function application(replicas: string, pod = "", more = ""): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: main, image: example/web, readinessProbe: {tcpSocket: {port: 80}}, ${HOOK}}
${pod}---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
${more}`;
}

function copied(field: string, value: string): string {
  return `      {{- with .Values.${value} }}\n      ${field}: {{ toJson . }}\n      {{- end }}\n`;
}

const SPREAD = copied("topologySpreadConstraints", "topologySpreadConstraints");
const RANDOM = "---\napiVersion: v1\nkind: Secret\nmetadata: {name: web}\ndata: {key: {{ randBytes 12 }}}\n";
const BUDGET = `{{- if gt (int .Values.size) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: own}
spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
{{- end }}
`;

const FIXED_SPREAD = `      topologySpreadConstraints:
      - {maxSkew: 1, topologyKey: ${ZONE}, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}
`;
const FIXED_BUDGET = `---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
`;
const SIZE = "{{ .Values.size }}";

/** Each further change costs several runs of Helm, so most tests use a template that needs only one or two. */
const NEEDS_REPLICA = application(SIZE, FIXED_SPREAD, FIXED_BUDGET);
const NEEDS_REPLICA_AND_SPREAD = application(SIZE, SPREAD, FIXED_BUDGET);

function chart(template: string, values = "retries: 1\nsize: 1 # for now\n"): Files {
  return {
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "chart/values.yaml": values,
    "chart/templates/app.yaml": template,
  };
}

shareProgramRuns();
skipGarbageCollection();

function checker(files: Files) {
  const root = repository({ ".git/config": "", ...files });
  const from = { ...fileSource(root), folder: root };
  return {
    root,
    read: (file: string) => readFileSync(join(root, file), "utf8"),
    check: (options: Omit<CheckManifestsOptions, "workers"> = {}, paths = ["."]) =>
      checkManifests(paths, {
        from,
        out: join(root, "../out"),
        workers: 0,
        known: sharedResults,
        ...options,
      }),
    /** Returns the findings, and the files as --fix would write them, without its second check and its report. */
    plan: async (options: Pick<CheckManifestsOptions, "environment" | "values"> = {}, paths = ["."]) => {
      const all = { from, out: "", workers: 0, known: sharedResults, onWarning: () => {}, ...options };
      const { review, sources } = await checkOnce(paths, all, () => {});
      return { findings: review.findings, texts: Object.fromEntries(sources?.texts ?? []) };
    },
  };
}

describe.skipIf(!isOnPath("helm"))("a fix for a chart", () => {
  it("edits the values that the template reads, whatever their names, in spite of random secrets", async () => {
    const { check, read } = checker(chart(application(SIZE, SPREAD, RANDOM)));
    // The chart has no value that adds a PodDisruptionBudget.
    expect((await check({ fix: true })).review.findings).toMatchObject([{ rule: "drain-outage" }]);
    expect(read("chart/values.yaml")).toMatch(/^retries: 1\nsize: 2 # for now\ntopologySpreadConstraints:\n/);
  });

  it.each(["chart/values-production.yaml", "deploy/values-production.yaml"])(
    "edits nothing if no source uses %s, unless the user chooses the environment",
    async (values) => {
      const { plan } = checker({
        ...chart(NEEDS_REPLICA),
        [values]: "retries: 2\n",
        "application.yaml": argo("retries: 3"),
      });
      const { findings, texts } = await plan();
      expect(texts).toEqual({});
      expect(findings[0]?.fix?.obstacle).toContain(values);
      expect((await plan({ environment: findings[0]?.environments ?? [] })).texts).not.toEqual({});
    },
  );

  it("leaves the defaults alone if some values of production were not checked", async () => {
    const { texts } = await checker({
      ...chart(NEEDS_REPLICA),
      "chart/values-production.yaml": "retries: 2\n",
      "application.yaml": argo("retries: 3").replace("name: web", "name: live-chat"),
    }).plan();
    expect(Object.keys(texts)).toEqual(["application.yaml"]);
  });

  it("sets no value with which a Secret needs a value that is missing", async () => {
    const secret =
      'apiVersion: v1\nkind: Secret\nmetadata: {name: web}\ndata: {key: {{ required "set it" .Values.key }} }';
    const { texts } = await checker({
      ...chart(NEEDS_REPLICA),
      "chart/templates/secret.yaml": `{{- if gt (int .Values.size) 1 }}\n${secret}\n{{- end }}\n`,
    }).plan();
    expect(texts["chart/values.yaml"] ?? "").not.toContain("size: 2");
  });

  it("adds the first values to an Application that has no field helm", async () => {
    const withoutHelm = argo("").replace(/ {4}helm:.*/s, "");
    const { texts } = await checker({
      ...chart(NEEDS_REPLICA_AND_SPREAD),
      "application.yaml": withoutHelm,
      "other.yaml":
        withoutHelm.replace("name: web", "name: other").replace("shop", "other") +
        "    helm: {parameters: [{name: size, value: '0'}]}\n",
    }).plan();
    expect(texts["application.yaml"]).toContain("    helm:\n      valuesObject:\n");
  });

  it("edits the defaults that production has, but not the values of dev", async () => {
    const { texts } = await checker({
      ...chart(NEEDS_REPLICA),
      "chart/values-dev.yaml": "size: 1\n",
      "chart/values-qa.yaml": "retries: 2\n",
    }).plan();
    expect(texts).toEqual({ "chart/values.yaml": expect.stringContaining("size: 2") });
  });

  it("simulates the budget that comes with a second replica, and spreads with affinity", async () => {
    const template = application(SIZE, copied("affinity", "affinity"), BUDGET);
    const { review, diff } = await checker(chart(template, "{size: 1, password: hunter2}\n")).check({
      diff: true,
    });
    expect(review.findings[0]?.fix).toMatchObject({
      summary:
        "replicas 1 -> 2, with the chart's PodDisruptionBudget, spread over zones and nodes (podAntiAffinity)",
      resolves: true,
    });
    expect(diff).toContain("+{size: 2, ***: ***, affinity: {podAntiAffinity:");
  });

  it("offers the half that has a value with its own result, and names the template for the rest", async () => {
    const { findings } = await checker(chart(application(SIZE, "", FIXED_BUDGET))).plan();
    expect(findings).toMatchObject([
      { file: "chart/values.yaml", line: 2, value: "size", template: "chart/templates/app.yaml" },
    ]);
    expect(findings[0]?.fix).toMatchObject({
      summary: "replicas 1 -> 2",
      resolves: false,
      result: expect.stringMatching(/^only in \d+ of 100 sampled placements, it is down/),
      omitted: expect.stringContaining("chart/templates/app.yaml:10"),
    });
  });

  it("edits nothing if the value has another effect, even though the spread has a value", async () => {
    const template = application(SIZE, `${SPREAD}      hostname: of-${SIZE}\n`, FIXED_BUDGET);
    const { review, diff } = await checker(chart(template)).check({ diff: true });
    expect(diff).toBe("");
    expect(review.findings[0]?.fix?.obstacle).toContain(
      "spec.template.spec.hostname of Deployment web differs",
    );
  });

  it("leaves the selector to a template that adds one", async () => {
    const spread = `      topologySpreadConstraints:
      {{- range .Values.topologySpreadConstraints }}
      - {{ toYaml . | nindent 8 }}
        labelSelector: {matchExpressions: [{key: app, operator: In, values: [web]}]}
      {{- end }}
`;
    const { texts } = await checker(chart(application(SIZE, spread, FIXED_BUDGET))).plan();
    expect(texts["chart/values.yaml"]).toMatch(/^(?!.*labelSelector).*topologyKey/s);
  });

  it("spreads by labels that depend on the release without writing its name", async () => {
    const template = NEEDS_REPLICA_AND_SPREAD.replaceAll("{app: web}", "{app: {{ .Release.Name }} }");
    const { check, read } = checker(chart(template));
    await check({ fix: true });
    expect(read("chart/values.yaml")).not.toContain("web");
    expect((await check({ release: "blue" }, ["chart"])).review.findings).toEqual([]);
  });

  it("names a value that the template reads before it advises a change to the template", async () => {
    const preset = "      {{- if .Values.antiAffinity.topologyKey }}{{ end }}\n";
    const { findings } = await checker(
      chart(application(SIZE, preset, FIXED_BUDGET), "{size: 1, antiAffinity: {}}"),
    ).plan();
    expect(findings[0]?.fix?.omitted).toContain("antiAffinity.topologyKey");
    expect(findings[0]?.fix?.omitted).toMatchSnapshot();
  });

  it("writes minAvailable beside the replicas that it was derived from", async () => {
    const budget = BUDGET.replace("gt (int .Values.size) 1", ".Values.pdb.create").replace(
      "minAvailable: 1",
      "minAvailable: {{ .Values.pdb.minAvailable }}",
    );
    const { texts } = await checker({
      ...chart(
        application("{{ .Values.replicas }}", FIXED_SPREAD, budget),
        "replicas: 2\npdb: {create: false, minAvailable: 1}\n",
      ),
      "chart/values-prod.yaml": "replicas: 3\n",
      "chart/values-staging.yaml": "pdb: {create: true, minAvailable: 1}\n",
    }).plan();
    expect(texts["chart/values-prod.yaml"]).toMatch(/minAvailable: 2\s+create: true/);
    expect(texts["chart/values.yaml"] ?? "").not.toMatch(/minAvailable: 2|create: true/);
  });

  it("edits a values file that is named outside the repository", async () => {
    const { plan } = checker({
      ...chart(NEEDS_REPLICA),
      "../own.yaml": "size: 1\n",
    });
    const { texts } = await plan({ values: ["../own.yaml"] }, ["chart"]);
    expect(texts).toEqual({ "../own.yaml": expect.stringMatching(/^size: 2\n/) });
  });

  it("follows the values of an Application into the chart that generates it", async () => {
    const { plan } = checker({
      ...chart(NEEDS_REPLICA_AND_SPREAD),
      "apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
      "apps/values.yaml": "apps:\n  - name: web\n    own:\n      size: 1\n",
      "apps/templates/app.yaml": `{{- range .Values.apps }}\n${argo("{{- toYaml .own | nindent 8 }}")}{{- end }}\n`,
    });
    expect((await plan()).texts).toEqual({
      "apps/values.yaml": expect.stringContaining("own:\n      size: 2\n      topologySpreadConstraints:\n"),
    });
  });

  it("keeps the comments in the values of an Application", async () => {
    const { plan } = checker({
      ...chart(NEEDS_REPLICA_AND_SPREAD),
      "app.yaml": argo("# small\n\n        size: 1"),
    });
    const { findings, texts } = await plan();
    expect(findings).toMatchObject([{ file: "app.yaml", line: 14 }]);
    expect(texts["app.yaml"]).toContain(
      "values: |\n        # small\n\n        size: 2\n        topologySpread",
    );
  });

  it("edits the file from which the ConfigMap of a HelmRelease is generated", async () => {
    const { plan } = checker({
      ...chart(NEEDS_REPLICA),
      "apps/kustomization.yaml": `resources: [release.yaml]
configMapGenerator: [{name: own, files: [values.yaml], options: {disableNameSuffixHash: true}}]
`,
      "apps/values.yaml": "size: 1\n",
      "apps/release.yaml": `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  chart: {spec: {chart: chart, sourceRef: {kind: GitRepository, name: flux-system}}}
  valuesFrom: [{kind: ConfigMap, name: own}]
`,
    });
    expect((await plan()).texts).toEqual({ "apps/values.yaml": expect.stringMatching(/^size: 2\n/) });
  });

  it("edits no values that an Application which cannot be rendered also reads", async () => {
    const withFiles = (name: string, files: string): string =>
      `${argo("").replace("name: web", `name: ${name}`)}      valueFiles: [${files}]\n`;
    const { plan } = checker({
      ...chart(NEEDS_REPLICA),
      "chart/common.yaml": "size: 1\n",
      "a.yaml": withFiles("a", "common.yaml"),
      "b.yaml": withFiles("b", "absent.yaml, common.yaml"),
    });
    expect(Object.keys((await plan()).texts)).toEqual(["a.yaml"]);
  });

  it.each([
    ["a variable", "'{{size}}'", "", "A variable decides size."],
    [
      "what Applications that cannot be rendered share",
      "'1'",
      ", {plugin: {}}",
      "ApplicationSet web differs",
    ],
  ])("does not overwrite %s in an ApplicationSet", async (_, value, generator, obstacle) => {
    const { findings, texts } = await checker({
      ...chart(NEEDS_REPLICA),
      "set.yaml": `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: web}
spec:
  generators: [{list: {elements: [{size: "1"}]}}${generator}]
  template:
    metadata: {name: web}
    spec:
      destination: {namespace: shop}
      source: {repoURL: "https://git.example/repo", path: chart, helm: {parameters: [{name: size, value: ${value}}]}}
`,
    }).plan();
    expect(texts).toEqual({});
    expect(findings[0]?.fix?.obstacle).toContain(obstacle);
  });

  it("edits only the last values file of a listed chart, in its line endings, and never seatrial.yaml", async () => {
    const { plan } = checker({
      ...chart(NEEDS_REPLICA_AND_SPREAD),
      "common.yaml": "size: 1\n",
      "own.yaml": "# Nothing yet.\r\n",
      "seatrial.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Check
spec: {sources: [{chart: chart, values: [common.yaml, own.yaml], set: {password: placeholder}}]}
`,
    });
    expect((await plan()).texts).toEqual({
      "own.yaml": expect.stringMatching(/^# Nothing yet.\r\nsize: 2\r\ntopologySpreadConstraints:\r\n/),
    });
  });

  it("does not write through a link that leaves the repository", async () => {
    const { "chart/values.yaml": values = "", ...files } = chart(application("2", SPREAD, FIXED_BUDGET));
    const { plan, root } = checker({ ...files, "../values.yaml": values });
    symlinkSync(join(root, "../values.yaml"), join(root, "chart/values.yaml"));
    const { findings, texts } = await plan();
    expect(findings[0]?.fix?.obstacle).toContain("topologySpreadConstraints");
    expect(findings[0]?.fix?.obstacle).toMatchSnapshot();
    expect(texts).toEqual({});
  });
});

describe.skipIf(!isOnPath("helm") || !isOnPath("git"))("a fix for a chart with several values files", () => {
  const SOPS = 'password: "ENC[AES256_GCM,data:AA==,type:str]"\nsops: {mac: x, version: 3.9.0}\n';
  const FILES = ["prod/values.yaml", "prod/images.yaml", "prod/secrets.yaml"];
  const FLUX = {
    "prod/kustomization.yaml": `resources: [release.yaml]
generatorOptions: {disableNameSuffixHash: true}
configMapGenerator: [{name: a, files: [values.yaml]}, {name: b, files: [values.yaml=secrets.yaml]}]
`,
    "prod/release.yaml": `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web}
spec:
  chart: {spec: {chart: chart, sourceRef: {kind: GitRepository, name: flux-system}}}
  valuesFrom: [{kind: ConfigMap, name: a}, {kind: ConfigMap, name: b}]
`,
  };
  const ARGO = { "apps/web.yaml": `${argo("")}      valueFiles: [/${FILES.join(", /")}]\n` };

  async function planned(files: Files, paths: string[]) {
    const { root, plan } = checker({
      ...chart(NEEDS_REPLICA),
      ".gitignore": "secrets.yaml\n",
      "prod/values.yaml": "retries: 2\n",
      "prod/images.yaml": "tag: a\n",
      "prod/secrets.yaml": "password: a\n",
      ...files,
    });
    execFileSync("git", ["init", "--quiet"], { cwd: root });
    return plan(paths[0] === "chart" ? { values: FILES } : {}, paths);
  }

  it.each<[string, Files, string, string]>([
    ["the file that decides the value", { "prod/values.yaml": "size: 1\n" }, "chart", "prod/values.yaml"],
    ["the last file that Git does not ignore", {}, "chart", "prod/images.yaml"],
    ["the last plain file", { ".gitignore": "", "prod/secrets.yaml": SOPS }, "chart", "prod/images.yaml"],
    [
      "the deciding file of Argo CD",
      { ...ARGO, "prod/values.yaml": "size: 1\n" },
      "apps",
      "prod/values.yaml",
    ],
    ["the last file of Flux that Git does not ignore", FLUX, "prod", "prod/values.yaml"],
  ])("edits %s", async (_, files, path, expected) => {
    const { texts } = await planned(files, [path]);
    expect(texts).toEqual({ [expected]: expect.stringContaining("size: 2") });
  });

  it.each<[string, Files]>([
    ["ignored", { "prod/secrets.yaml": "size: 1\n" }],
    ["encrypted", { ".gitignore": "", "prod/secrets.yaml": `size: 1\n${SOPS}` }],
  ])("edits nothing if the deciding file is %s, and names it", async (_, files) => {
    const { texts, findings } = await planned({ ...files, "prod/values.yaml": "size: 1\n" }, ["chart"]);
    expect(texts).toEqual({});
    expect(findings[0]?.fix?.obstacle).toContain("prod/secrets.yaml");
    expect(findings[0]?.fix?.obstacle).toMatchSnapshot();
  });
});

function argo(values: string): string {
  return `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: web, namespace: argocd}
spec:
  destination: {server: "https://kubernetes.default.svc", namespace: shop}
  source:
    repoURL: https://git.example/repo
    path: chart
    helm:
      releaseName: web
      values: |
        ${values}
`;
}

describe.skipIf(!isOnPath("kustomize") && !isOnPath("kubectl"))("a fix for overlays", () => {
  const ONE_REPLICA = application("1", FIXED_SPREAD, FIXED_BUDGET);
  const overlays = (staging: string, app = application("1")): Files => ({
    "base/kustomization.yaml": "resources: [app.yaml]\n",
    "base/app.yaml": app,
    "overlays/production/kustomization.yaml": "namePrefix: live-\nresources:\n- ../../base\n",
    "overlays/staging/kustomization.yaml": `resources:\n- ../../base\n${staging}`,
  });

  it("edits the base if every environment is production and needs the same change", async () => {
    const settings = 'apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec: {production: ["*"]}\n';
    const files: Files = { ...overlays(""), "seatrial.yaml": settings };
    const { check, read } = checker(files);
    expect((await check({ fix: true })).review.findings).toEqual([]);
    expect(read("base/app.yaml")).toContain("replicas: 2");
    expect(read("overlays/staging/kustomization.yaml")).toBe(files["overlays/staging/kustomization.yaml"]);
  });

  it.each([
    ["another environment does not need it", "replicas: [{name: web, count: 0}]\n", ["."], undefined],
    ["another environment is not production", "", ["."], undefined],
    ["another environment is not checked", "", ["."], ["production"]],
    ["the base is outside the checked paths", "", ["overlays/production"], undefined],
  ])("patches the overlay if %s", async (_, staging, paths, environment) => {
    const unspread = application("2", "", FIXED_BUDGET);
    const { texts } = await checker(overlays(staging, unspread)).plan(environment && { environment }, paths);
    expect(texts["base/app.yaml"] ?? "").not.toContain("topologySpreadConstraints");
    expect(texts["overlays/production/kustomization.yaml"]).toContain(
      "  patch: |\n    apiVersion: apps/v1\n",
    );
  });

  it("still offers the unsafe fixes after it has applied the safe ones to the same file", async () => {
    const unprobed = application("1")
      .replaceAll("web", "api")
      .replace("readinessProbe: {tcpSocket: {port: 80}}, ", "");
    const { check, read } = checker({
      ...overlays(""),
      "base/kustomization.yaml": "resources: [app.yaml, api.yaml]\n",
      "base/api.yaml": unprobed,
    });
    const { review } = await check({ fix: true }, ["overlays/production"]);
    expect(read("overlays/production/kustomization.yaml")).toContain("count: 2");
    const fix = review.findings.find(({ rule }) => rule === "single-replica")?.fix;
    expect([fix?.applicability, fix?.obstacle]).toEqual(["unsafe", undefined]);
  });

  it("patches a vendored base instead of editing it", async () => {
    const files = {
      "kustomization.yaml": "resources: [vendor/app.yaml]\n",
      "vendor/app.yaml": ONE_REPLICA,
    };
    const { texts } = await checker(files).plan();
    expect(texts["kustomization.yaml"]).toContain("count: 2");
    expect(texts).not.toHaveProperty(["vendor/app.yaml"]);
  });

  it("does not edit vendored manifests", async () => {
    const { findings } = await checker({ "third-party/app.yaml": ONE_REPLICA }).plan();
    expect(findings[0]?.fix?.obstacle).toContain("vendored");
  });

  it("points to the patch that wins, and leaves a generated base as it is", async () => {
    const patch = (name: string): string =>
      `apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n# ${name}\nspec:\n  replicas: 1\n`;
    const files = {
      "kustomization.yaml": "resources: [app.yaml]\npatches:\n- path: a.yaml\n- path: b.yaml\n",
      "app.yaml": `# Generated. DO NOT EDIT.\n${application("1")}`,
      "a.yaml": patch("a"),
      "b.yaml": patch("b"),
    };
    const { findings, texts } = await checker(files).plan();
    expect(findings).toMatchObject([{ file: "b.yaml", line: 6 }]);
    expect(texts).toEqual({
      "b.yaml": expect.stringContaining("replicas: 2\n  template:\n"),
      "kustomization.yaml": expect.stringContaining("web-poddisruptionbudget.yaml"),
      "web-poddisruptionbudget.yaml": expect.stringContaining("maxUnavailable: 1"),
    });
  });
});

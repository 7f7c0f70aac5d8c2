/** Renders small repositories with the real programs, and compares the objects with what Flux or Argo CD would apply. */
import { describe, expect, it, onTestFinished } from "vitest";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import { NO_CONFIG } from "../../../src/check/config.ts";
import { openEnvironments } from "../../../src/check/open-environments.ts";
import { fileSource } from "../../../src/kube/read/files.ts";
import { isOnPath } from "../../real-api-server.ts";
import { repository, skipGarbageCollection } from "../../repository/render/support.ts";
import { assess } from "../harness.ts";
import { app, chart, type Files, object, opened } from "./in-memory.ts";

const OWN = { kind: "GitRepository", name: "flux-system" };
const REMOTE = "https://git.example/other/proxy//deploy?ref=v1";
const GIT_CRYPT = "\0GITCRYPT\0a\0\0b\0\0";
const VAULT = "$ANSIBLE_VAULT;1.1;AES256\n6162\n";
const SOPS = "sops: { version: 3.9.0, mac: a }\n";
const encrypted = (type = "str") => `ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:${type}]`;
const variable = (name: string) => `\${${name}}`;

const flux = (spec: object): Files => ({
  "flux/apps.yaml": object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", {
    spec: { sourceRef: OWN, path: "apps", ...spec },
  }),
});
const release = (spec: object, chartSpec: object = {}, file = "flux/web.yaml"): Files => ({
  [file]: object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", {
    spec: { chart: { spec: { chart: "web", sourceRef: OWN, ...chartSpec } }, ...spec },
  }),
});
const argoSpec = (source: object) => ({
  source: { path: "web", ...source },
  destination: { namespace: "shop" },
});
const argo = (source: object, more: object = {}): Files => ({
  "argo/web.yaml": object("argoproj.io/v1alpha1", "Application", "web", {
    spec: { ...argoSpec(source), ...more },
  }),
});
const argoSet = (source: object, more: object = {}): Files => ({
  "argo/web.yaml": object("argoproj.io/v1alpha1", "ApplicationSet", "all", {
    spec: {
      generators: [{ list: { elements: [{ key: "replicas", count: "3" }] } }],
      template: { metadata: { name: "web" }, spec: argoSpec(source) },
      ...more,
    },
  }),
});
/** A chart with three replicas if the condition holds, and otherwise one. */
const asking = (condition: string, folder = "web"): Files => ({
  ...chart(folder),
  [`${folder}/templates/app.yaml`]: app("web", `{{ if ${condition} }}3{{ else }}1{{ end }}`),
});
const has = (version: string): Files => asking(`.Capabilities.APIVersions.Has "${version}"`);
const kustomization = (folder: string, fields: object): Files => ({
  [`${folder}/kustomization.yaml`]: JSON.stringify({ resources: ["app.yaml"], ...fields }),
  [`${folder}/app.yaml`]: app("web"),
});
const marked = (key: string, value: string): string =>
  app("old").replaceAll("namespace: shop", `namespace: shop, annotations: { ${key}: ${value} }`);
const patch = (name: string, replicas: number): string =>
  object("apps/v1", "Deployment", name, { spec: { replicas } }, "shop");
const WEB = chart("web");
const REJECTS_ALL = { ...WEB, "web/values.schema.json": '{ "required": ["other"] }' };

async function rendered(files: Files) {
  const from = fileSource(repository(files));
  const { environments, close } = await openEnvironments([], from, {
    name: "repo",
    config: NO_CONFIG,
    warn() {},
  });
  onTestFinished(close);
  const inputs = environments.map(({ input }) => input);
  const deployments = inputs
    .flatMap(({ documents }) => documents.map(({ data }) => data))
    .filter((data) => valueAt(data, ["kind"]) === "Deployment");
  return {
    inputs,
    deployments,
    replicas: deployments
      .map((one) => `${valueAt(one, ["metadata", "name"])} ${valueAt(one, ["spec", "replicas"])}`)
      .join(),
    unread: inputs
      .flatMap(({ unread = [] }) => unread.map(({ subject, message }) => `${subject}: ${message}`))
      .join("\n"),
  };
}

skipGarbageCollection();

const lacksPrograms = !isOnPath("helm") || !isOnPath("kustomize");

describe.skipIf(lacksPrograms)("rendering as upstream does", () => {
  const missingComponent = { components: ["none"], ignoreMissingComponents: true };
  const crd = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "a", {
    spec: { group: "a.example", names: { kind: "A" }, versions: [{ name: "v1" }] },
  });
  const drySource = { path: "web", helm: { values: "replicas: 3" } };

  it.each<[string, Files, string]>([
    [
      "Flux substitutes variables in keys",
      {
        ...WEB,
        ...flux({ postBuild: { substitute: { KEY: "replicas" } } }),
        ...release({ values: { [variable("KEY")]: 3 } }, {}, "apps/web.yaml"),
      },
      "web 3",
    ],
    [
      "Flux applies nested defaults without variables if told to",
      {
        ...flux({ postBuild: { substituteStrategy: "Always" } }),
        "apps/a.yaml": app("web", variable(`A:=${variable("B")}3`)),
      },
      "web 3",
    ],
    [
      "a variable of Flux can be a list",
      {
        ...asking('kindIs "slice" .Values.zones'),
        ...flux({ postBuild: { substitute: { ZONES: "[a, b]" } } }),
        ...release({ values: { zones: variable("ZONES") } }, {}, "apps/web.yaml"),
      },
      "web 3",
    ],
    [
      "Flux leaves out what .sourceignore names",
      {
        ...flux({}),
        ".sourceignore": "/*\n!/apps/\nold/\n",
        "apps/.sourceignore": "b.yaml",
        "apps/a.yaml": app("web"),
        "apps/b.yaml": app("b"),
        "apps/old/kustomization.yaml": "resources: [a.yaml]",
        "apps/old/a.yaml": app("old"),
      },
      "web 1",
    ],
    [
      "Flux does not apply an ignored object",
      {
        ...flux({}),
        "apps/a.yaml": app("web"),
        "apps/b.yaml": marked("kustomize.toolkit.fluxcd.io/ssa", "Ignore"),
      },
      "web 1",
    ],
    ["Flux skips a missing component", { ...flux(missingComponent), ...kustomization("apps", {}) }, "web 1"],
    [
      "Flux skips a missing values file",
      {
        ...WEB,
        ...release({}, { valuesFiles: ["web/values.yaml", "none.yaml"], ignoreMissingValuesFiles: true }),
      },
      "web 1",
    ],
    [
      "Flux's valuesFiles replace the defaults",
      {
        ...asking("not .Values.replicas"),
        "web/own.yaml": "a: 1",
        ...release({}, { valuesFiles: ["web/own.yaml"] }),
      },
      "web 3",
    ],
    [
      "Flux skips the schema",
      { ...REJECTS_ALL, ...release({ install: { disableSchemaValidation: true } }) },
      "web 1",
    ],
    [
      "Flux does not parse a literal value",
      {
        ...asking('eq .Values.a "{b,c}"'),
        ...release({
          valuesFrom: [{ kind: "ConfigMap", name: "a", valuesKey: "a", targetPath: "a", literal: true }],
        }),
        "flux/a.yaml": object("v1", "ConfigMap", "a", { data: { a: "{b,c}" } }),
      },
      "web 3",
    ],
    // The hash is from the example in Flux's documentation.
    [
      "Flux shortens a long release name",
      { ...WEB, ...release({ releaseName: "a-very-lengthy-target-namespace-with-a-nice-object-name" }) },
      "a-very-lengthy-target-namespace-with-a-n-97af5d7f41f3 1",
    ],
    [
      "an ApplicationSet fills in keys",
      { ...WEB, ...argoSet({ helm: { valuesObject: { "{{key}}": 3 } } }) },
      "web 3",
    ],
    [
      "a templatePatch may be JSON",
      {
        ...WEB,
        ...argoSet(
          {},
          { templatePatch: '{"spec": {"source": {"helm": {"values": "replicas: {{count}}"}}}}' },
        ),
      },
      "web 3",
    ],
    [
      "the field helm selects the chart",
      {
        ...chart("web", "replicas: 3"),
        ...kustomization("web", {}),
        ...argo({ helm: { releaseName: "web" } }),
      },
      "web 3",
    ],
    [
      "Argo CD passes apiVersions",
      { ...has("a.example/v1"), ...argo({ helm: { apiVersions: ["a.example/v1"] } }) },
      "web 3",
    ],
    [
      "Argo CD passes kubeVersion",
      { ...asking('eq .Capabilities.KubeVersion.Minor "29"'), ...argo({ helm: { kubeVersion: "1.29.0" } }) },
      "web 3",
    ],
    [
      "Argo CD skips the schema",
      { ...REJECTS_ALL, ...argo({ helm: { skipSchemaValidation: true } }) },
      "web 1",
    ],
    [
      "Argo CD skips a missing component",
      { ...kustomization("web", {}), ...argo({ kustomize: missingComponent }) },
      "web 1",
    ],
    [
      "Argo CD leaves out a skipped hook",
      { ...argo({}), "web/a.yaml": app("web"), "web/b.yaml": marked("argocd.argoproj.io/hook", "Skip") },
      "web 1",
    ],
    [
      "Argo CD renders the hydrator's dry source",
      { ...WEB, ...argo({}, { source: undefined, sourceHydrator: { drySource } }) },
      "web 3",
    ],
    [
      "Argo CD replaces the project's name",
      {
        ...WEB,
        "web/big.yaml": "replicas: 3",
        ...argo({ helm: { valueFiles: ["$ARGOCD_APP_PROJECT_NAME.yaml"] } }, { project: "big" }),
      },
      "web 3",
    ],
    ["Argo CD's helm template has removed versions", { ...has("policy/v1beta1"), ...argo({}) }, "web 3"],
    [
      "an empty section selects no type",
      { ...chart("web", "replicas: 3"), ...argo({ directory: { recurse: false } }) },
      "web 3",
    ],
    ["a cluster has no removed version", has("policy/v1beta1"), "web 1"],
    ["a cluster has every built-in kind", has("rbac.authorization.k8s.io/v1/Role"), "web 3"],
    [
      "a cluster has the chart's own custom resources",
      { ...has("a.example/v1/A"), "web/crds/a.yaml": crd },
      "web 3",
    ],
    [
      "helmCharts passes kubeVersion",
      {
        ...asking('eq .Capabilities.KubeVersion.Minor "29"', "app/charts/web"),
        "app/kustomization.yaml": "helmCharts: [{ name: web, kubeVersion: 1.29.0 }]",
      },
      "web 3",
    ],
  ])("%s", async (_, files, expected) => {
    const { replicas, unread } = await rendered(files);
    expect(replicas, unread).toBe(expected);
  });

  it("lets Argo CD prefer a kustomization to a chart", async () => {
    const { deployed } = await opened({ ...WEB, ...kustomization("web", {}), ...argo({}) });
    expect(deployed).toEqual([{ kind: "kustomization", folder: "web" }]);
  });

  it("applies the annotations, labels and images of an Application", async () => {
    const kustomize = {
      commonAnnotations: { a: "b" },
      commonLabels: { c: "d" },
      labelWithoutSelector: true,
      images: ["registry.example/web=other.example:5000/www:2"],
    };
    const { deployments } = await rendered({ ...kustomization("web", {}), ...argo({ kustomize }) });
    expect(deployments).toMatchObject([
      {
        metadata: { annotations: { a: "b" }, labels: { c: "d" } },
        spec: { template: { spec: { containers: [{ image: "other.example:5000/www:2" }] } } },
      },
    ]);
    expect(deployments[0]).not.toHaveProperty("spec.selector.matchLabels.c");
  });

  it("applies Flux's commonMetadata", async () => {
    const { deployments } = await rendered({
      ...WEB,
      ...release({ commonMetadata: { labels: { a: "b" } } }),
    });
    expect(deployments).toMatchObject([{ metadata: { labels: { a: "b" } } }]);
  });

  it.each<[string, Files]>([
    ["spec.postBuild.newField", { ...flux({ postBuild: { newField: 1 } }), "apps/a.yaml": app("web") }],
    [
      "spec.upgrade.preserveValues",
      { ...WEB, ...release({ upgrade: { preserveValues: true, force: true } }) },
    ],
    [
      "spec.source.kustomize.kubeVersion",
      { ...kustomization("web", {}), ...argo({ kustomize: { kubeVersion: "1.30" } }) },
    ],
    ["spec.template.spec.source.helm.newField", { ...WEB, ...argoSet({ helm: { newField: 1 } }) }],
    [
      "helmCharts.nameTemplate",
      { ...chart("a/charts/web"), "a/kustomization.yaml": "helmCharts: [{ name: web, nameTemplate: a }]" },
    ],
  ])("names the field %s, which is not applied", async (field, files) => {
    const { deployments, unread } = await rendered(files);
    expect(deployments).toHaveLength(1);
    expect(unread).toContain(`it is rendered without ${field}, which`);
  });
});

describe.skipIf(lacksPrograms)("a missing part", () => {
  const withRemote = (fields: object) => kustomization("app", { resources: ["app.yaml", REMOTE], ...fields });
  const fromSecret = (targetPath: string) =>
    release({ valuesFrom: [{ kind: "Secret", name: "db", targetPath }] });
  const needsPassword = asking('required "a password" .Values.password');
  const withSecrets = (text: string, file = "secrets.yaml"): Files => ({
    ...needsPassword,
    "web/secrets.yaml": text,
    ...argo({ helm: { valueFiles: [file] } }),
  });
  const replacements = [
    { source: { kind: "Service", name: "proxy" }, targets: [{ select: { name: "web" } }] },
  ];

  it.each<[string, Files, string, string]>([
    [
      "a patched remote base",
      {
        ...withRemote({ patches: [{ path: "p.yaml" }, { patch: patch("other", 2) }] }),
        "app/p.yaml": patch("proxy", 2) + patch("web", 3),
      },
      "web 3",
      REMOTE,
    ],
    [
      "a remote base that an overlay changes",
      {
        ...withRemote({}),
        "top/p.yaml": patch("a.b", 2) + patch("web", 3) + patch("c", 2),
        "top/kustomization.yaml": JSON.stringify({
          resources: ["../app"],
          patchesStrategicMerge: ["p.yaml"],
          replicas: [{ name: "proxy", count: 2 }],
          configMapGenerator: [{ name: "settings", behavior: "merge", literals: ["a=b"] }],
        }),
      },
      "web 3",
      REMOTE,
    ],
    [
      "a remote base that a component patches",
      {
        ...withRemote({ components: ["part"] }),
        "app/part/kustomization.yaml": JSON.stringify({
          kind: "Component",
          patches: [{ patch: patch("proxy", 2) }],
        }),
      },
      "web 1",
      REMOTE,
    ],
    [
      "a kustomization that needs its remote base",
      {
        ...kustomization("app", { resources: ["app.yaml", "proxy"] }),
        "app/proxy/kustomization.yaml": JSON.stringify({ resources: [REMOTE], replacements }),
      },
      "web 1",
      "app/proxy/kustomization.yaml: kustomize failed",
    ],
    [
      "a manifest of git-crypt",
      { "a.yaml": app("web"), "b.yaml": GIT_CRYPT },
      "web 1",
      "b.yaml: it is encrypted with git-crypt",
    ],
    [
      "a manifest of Ansible Vault",
      { "a.yaml": app("web"), "b.yaml": VAULT },
      "web 1",
      "b.yaml: it is encrypted with Ansible Vault",
    ],
    ["an encrypted file beside a chart", { ...WEB, "b.yaml": GIT_CRYPT }, "web 1", "b.yaml: it is encrypted"],
    [
      "an encrypted file of an Application",
      { ...argo({}), "web/a.yaml": app("web"), "web/b.yaml": VAULT },
      "web 1",
      "encrypted with Ansible Vault",
    ],
    [
      "an encrypted resource",
      { ...kustomization("app", { resources: ["app.yaml", "b.yaml"] }), "app/b.yaml": GIT_CRYPT },
      "web 1",
      "app/b.yaml: it is encrypted",
    ],
    [
      "a resource that SOPS has encrypted completely",
      {
        ...kustomization("app", { resources: ["app.yaml", "b.yaml"], namespace: "shop" }),
        "app/b.yaml": `apiVersion: ${encrypted()}\nkind: ${encrypted()}\nmetadata:\n  name: ${encrypted()}\nspec: {}\n${SOPS}`,
      },
      "web 1",
      "encrypted with SOPS",
    ],
    [
      "an encrypted input of a generator",
      {
        ...kustomization("app", { secretGenerator: [{ name: "a", envs: ["a.env"] }] }),
        "app/a.env": GIT_CRYPT,
      },
      "web 1",
      "app/a.env is encrypted",
    ],
    [
      "a remote configuration of the transformers",
      kustomization("app", { configurations: ["https://git.example/other/names.yaml"] }),
      "web 1",
      "it is a remote resource",
    ],
    [
      "a ConfigMap that only Helm can parse",
      {
        ...WEB,
        "web/templates/sql.yaml":
          "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndata:\n  a.sql:\n  |\n    b\n",
      },
      "web 1",
      "web/templates/sql.yaml: ",
    ],
    [
      "the password in the only values file of production",
      { ...WEB, "web/values-prod.yaml": `replicas: 3\npassword: ${encrypted()}\n${SOPS}` },
      "web 3",
      "replaced by placeholders",
    ],
    [
      "an encrypted template",
      { ...WEB, "web/templates/secret.yaml": GIT_CRYPT },
      "web 1",
      "secret.yaml: it is encrypted",
    ],
    [
      "a password from a Secret",
      { ...needsPassword, ...fromSecret("password") },
      "web 3",
      "a placeholder for password",
    ],
    [
      "a password that SOPS has encrypted",
      withSecrets(`password: ${encrypted()}\n${SOPS}`, "secrets://secrets.yaml"),
      "web 3",
      "replaced by placeholders",
    ],
  ])("loses only %s", async (_, files, expected, listed) => {
    const { replicas, unread } = await rendered(files);
    expect(replicas, unread).toBe(expected);
    expect(unread).toContain(listed);
  });

  it.each<[string, Files, string]>([
    ["replicas from a Secret", { ...WEB, ...fromSecret("web.replicaCount") }, "takes values from Secret db"],
    [
      "a node selector from a Secret",
      { ...WEB, ...fromSecret("nodeSelector.pool") },
      "takes values from Secret db",
    ],
    [
      "replicas that SOPS has encrypted",
      withSecrets(`replicas: ${encrypted("int")}\n${SOPS}`),
      "replicas in web/secrets.yaml is encrypted",
    ],
    ["a whole values file", withSecrets(GIT_CRYPT), "web/secrets.yaml is encrypted with git-crypt"],
    [
      "the target of a patch if nothing is missing",
      kustomization("app", { patches: [{ patch: patch("wbe", 3) }] }),
      "no matches for Id",
    ],
  ])("does not guess %s", async (_, files, listed) => {
    const { replicas, unread } = await rendered(files);
    expect(replicas).toBe("");
    expect(unread).toContain(listed);
  });

  it.each<[string, Files]>([
    [`the component ${REMOTE}`, kustomization("apps/web", { components: [REMOTE] })],
    [
      "the patch apps/web/p.yaml",
      { ...kustomization("apps/web", { patches: [{ path: "p.yaml" }] }), "apps/web/p.yaml": GIT_CRYPT },
    ],
    [
      "the variable COUNT",
      {
        ...WEB,
        ...flux({ postBuild: { substituteFrom: [{ kind: "Secret", name: "a" }] } }),
        ...release({ values: { replicas: variable("COUNT:=1") } }, {}, "apps/web/a.yaml"),
        "apps/web/kustomization.yaml": "resources: [a.yaml]",
      },
    ],
  ])("only warns of a finding that %s may change", async (doubt, files) => {
    const all = {
      ...files,
      "apps/cart.yaml": app("cart"),
      "apps/kustomization.yaml": "resources: [web, cart.yaml]",
    };
    const [input] = (await rendered(all)).inputs;
    const checked = input && (await assess(input));
    expect(checked?.findings.filter(({ rule }) => rule === "single-replica")).toMatchObject([
      { subject: "service/shop/cart", severity: "critical" },
      {
        severity: "warning",
        why: expect.stringContaining(`The check lacks ${doubt}, which may change this`),
      },
    ]);
  });
});

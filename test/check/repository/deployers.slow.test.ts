import { describe, expect, it } from "vitest";
import { app, chart, object, opened } from "./in-memory.ts";

const URL = "https://git.example/team/repo.git";
const OWN = { kind: "GitRepository", name: "flux-system" };

const variable = (name: string) => `\${${name}}`;
const kustomization = (name: string, spec: object) =>
  object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, { spec: { sourceRef: OWN, ...spec } });
const helmRelease = (name: string, spec: object) =>
  object("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, {
    spec: { chart: { spec: { chart: "./charts/web", sourceRef: OWN } }, ...spec },
  });
const application = (name: string, spec: object) =>
  object("argoproj.io/v1alpha1", "Application", name, {
    spec: { destination: { server: "https://kubernetes.default.svc", namespace: "shop" }, ...spec },
  });
const applicationSet = (spec: object) => object("argoproj.io/v1alpha1", "ApplicationSet", "all", { spec });

describe("Flux", () => {
  it("has an environment for each cluster, also if the cluster manages its own folder", async () => {
    const cluster = (name: string) => ({
      [`clusters/${name}/flux-system/kustomization.yaml`]: "resources: [sync.yaml]",
      [`clusters/${name}/flux-system/sync.yaml`]: kustomization("flux-system", {
        path: `./clusters/${name}`,
      }),
      [`clusters/${name}/apps.yaml`]: kustomization("apps", { path: "./apps", targetNamespace: name }),
    });
    const { sources, objects } = await opened({
      ...cluster("east"),
      ...cluster("west"),
      "apps/web.yaml": app("web"),
    });
    expect(sources).toEqual({
      east: ["clusters/east/flux-system", "clusters/east", "apps"],
      west: ["clusters/west/flux-system", "clusters/west", "apps"],
    });
    expect(objects).toMatchObject(
      ["east", "east", "west", "west"].map((namespace) => ({ metadata: { namespace } })),
    );
  });

  it("substitutes variables, also from a ConfigMap that another Kustomization brings", async () => {
    const postBuild = { substitute: { NAME: "web" }, substituteFrom: [{ kind: "ConfigMap", name: "vars" }] };
    const { objects } = await opened({
      "flux/all.yaml":
        kustomization("apps", { path: "apps", postBuild }) + kustomization("vars", { path: "vars" }),
      "vars/vars.yaml": object("v1", "ConfigMap", "vars", { data: { COUNT: "3", NAME: "other" } }),
      "apps/a.yaml": app(`"${variable("NAME")}"`, variable("COUNT")).replaceAll("registry.example/", ""),
      "apps/b.yaml": app("cart", variable("OTHER:=2")),
    });
    expect(objects).toEqual(
      expect.arrayContaining([
        expect.objectContaining({
          metadata: { name: "web", namespace: "shop" },
          spec: expect.objectContaining({ replicas: 3 }),
        }),
        expect.objectContaining({
          metadata: { name: "cart", namespace: "shop" },
          spec: expect.objectContaining({ replicas: 2 }),
        }),
      ]),
    );
  });

  it("invents no value for a variable that may be in a missing Secret", async () => {
    const postBuild = { substituteFrom: [{ kind: "Secret", name: "vars" }] };
    const { reasons } = await opened({
      "flux/apps.yaml": kustomization("apps", { path: "apps", postBuild }),
      "apps/a.yaml": app("web", variable("COUNT")),
    });
    expect(reasons["deployment/shop/web"]).toContain("variable COUNT");
  });

  it("says so if a missing ConfigMap may override a default", async () => {
    const postBuild = { substituteFrom: [{ kind: "ConfigMap", name: "vars" }] };
    const { reasons } = await opened({
      "flux/apps.yaml": kustomization("apps", { path: "apps", postBuild }),
      "apps/a.yaml": app("web", variable("COUNT:=1")),
      "apps/c.yaml": object("v1", "ConfigMap", "values", {
        data: { "values.yaml": `tag: ${variable("TAG")}\nreplicas: ${variable("SIZE:=1")}\n` },
      }),
      "apps/b.yaml": app("cart")
        .replace("registry.example", variable("REGISTRY"))
        .replace(/image: (\S+),/, 'image: "$1",'),
    });
    expect(reasons).toEqual({
      "configmap/ops/values": expect.stringContaining("it uses SIZE, which a missing"),
      "deployment/shop/web": expect.stringContaining("it uses COUNT, which a missing"),
    });
  });

  it("lets the Kustomization of a cluster's own folder change the others in it", async () => {
    const postBuild = (COUNT: string) => ({ substitute: { COUNT } });
    const { objects } = await opened({
      "clusters/live/apps.yaml": kustomization("apps", {
        path: "apps",
        postBuild: postBuild(variable("LIVE")),
      }),
      "clusters/live/sync.yaml": kustomization("flux-system", {
        path: "clusters/live",
        postBuild: { substitute: { LIVE: "3" } },
      }),
      "apps/a.yaml": app("web", variable("COUNT")),
    });
    expect(objects[0]).toMatchObject({ spec: { replicas: 3 } });
  });

  it("names the second definition of a deployer", async () => {
    const { reasons } = await opened({
      "flux/a.yaml": kustomization("apps", { path: "deploy" }),
      "flux/b.yaml": kustomization("apps", { path: "deploy", targetNamespace: "other" }),
      "deploy/a.yaml": app("web"),
    });
    expect(reasons["kustomization/ops/apps"]).toContain("defined twice");
  });

  it("finds the paths of an OCI artifact that is made from a folder of the repository", async () => {
    const sourceRef = { kind: "OCIRepository", name: "flux-system" };
    const { deployed } = await opened({
      "kubernetes/clusters/live/apps.yaml": kustomization("apps", { path: "./apps", sourceRef }),
      "kubernetes/apps/a.yaml": app("web"),
    });
    expect(deployed).toEqual([{ kind: "kustomization", folder: "kubernetes/apps" }]);
  });

  it("finds the folder of a generated artifact", async () => {
    const copy = [{ from: "@repo/deploy/apps/**", to: "@artifact/" }];
    const { deployed } = await opened({
      "flux/apps.yaml":
        kustomization("apps", { path: "./eu", sourceRef: { kind: "ExternalArtifact", name: "apps" } }) +
        object("source.extensions.fluxcd.io/v1beta1", "ArtifactGenerator", "all", {
          spec: { artifacts: [{ name: "apps", copy }] },
        }),
      "deploy/apps/eu/web.yaml": app("web"),
    });
    expect(deployed).toMatchObject([{ folder: "deploy/apps/eu" }]);
  });

  it("gives a HelmRelease its name, namespace and values in Flux's order, and does not check its chart again", async () => {
    const valuesFrom = [
      { kind: "ConfigMap", name: "vals" },
      { kind: "ConfigMap", name: "vals", valuesKey: "count", targetPath: "replicas" },
      { kind: "Secret", name: "absent", optional: true },
    ];
    const { deployed, sources } = await opened({
      ...chart("charts/web"),
      "apps/web.yaml":
        helmRelease("web", { targetNamespace: "shop", valuesFrom, values: { b: 2 } }) +
        object("v1", "ConfigMap", "vals", { data: { "values.yaml": "a: 1", count: "4" } }),
    });
    expect(deployed).toMatchObject([
      {
        release: "shop-web",
        namespace: "shop",
        values: [{ data: { a: 1 } }, { assignment: "replicas=4" }, { data: { b: 2 } }],
      },
    ]);
    expect(sources).toEqual({ repo: ["apps/web.yaml", "charts/web"] });
  });

  it("names a release whose values are in a missing Secret, and does not render the chart without them", async () => {
    const { reasons, sources } = await opened({
      ...chart("charts/web"),
      "apps/web.yaml": helmRelease("web", { valuesFrom: [{ kind: "Secret", name: "vals" }] }),
    });
    expect(reasons["helmrelease/ops/web"]).toContain("Secret vals");
    expect(reasons["helmrelease/ops/web"]).toMatchSnapshot();
    expect(sources).toEqual({ repo: ["apps/web.yaml"] });
  });

  it("finds a remote chart through its HelmRepository or OCIRepository", async () => {
    const sourceRef = { kind: "HelmRepository", name: "all" };
    const { deployed } = await opened({
      "apps/all.yaml":
        helmRelease("a", { chart: { spec: { chart: "redis", version: "1.x", sourceRef } } }) +
        helmRelease("b", { chart: undefined, chartRef: { kind: "OCIRepository", name: "nats" } }) +
        object("source.toolkit.fluxcd.io/v1", "HelmRepository", "all", {
          spec: { url: "https://charts.example" },
        }) +
        object("source.toolkit.fluxcd.io/v1", "OCIRepository", "nats", {
          spec: { url: "oci://r.example/c/nats", ref: { tag: "2.0.0" } },
        }),
    });
    expect(deployed).toMatchObject([
      { chart: { repository: "https://charts.example", name: "redis", version: "1.x" } },
      { chart: { repository: "oci://r.example/c", name: "nats", version: "2.0.0" } },
    ]);
  });
});

describe("Argo CD", () => {
  it("follows an app of apps, and puts the objects in the destination's namespace", async () => {
    const { sources, objects } = await opened({
      "root.yaml": application("root", { source: { repoURL: URL, path: "argo/apps" } }),
      "argo/apps/web.yaml": application("web", {
        source: { repoURL: URL, path: "k8s", directory: { recurse: true, exclude: "{*.test.yaml,old/*}" } },
      }),
      "k8s/web/app.yaml": app("web", 1, ""),
      "k8s/web/a.test.yaml": "kind: [",
    });
    expect(sources.repo).toEqual(
      expect.arrayContaining(["root.yaml", "argo/apps/web.yaml", "k8s/web/app.yaml"]),
    );
    expect(objects).toMatchObject([{ metadata: { namespace: "shop" } }, { metadata: { namespace: "shop" } }]);
  });

  it("orders the values of a chart as Argo CD does", async () => {
    const helm = {
      releaseName: "www",
      valueFiles: ["big.yaml", "$values/envs/*.yaml", "none.yaml"],
      ignoreMissingValueFiles: true,
      values: "a: 1",
      valuesObject: { b: 2 },
      parameters: [{ name: "hosts", value: "a,$ARGOCD_APP_NAME", forceString: true }],
    };
    const { deployed } = await opened({
      ...chart("web"),
      "web/big.yaml": "replicas: 2",
      "envs/1.yaml": "c: 3",
      "argo/web.yaml": application("web", {
        sources: [
          { repoURL: URL, path: "web", helm },
          { repoURL: URL, ref: "values" },
        ],
      }),
    });
    expect(deployed).toMatchObject([
      {
        release: "www",
        values: [
          { file: "web/big.yaml" },
          { file: "envs/1.yaml" },
          { data: { b: 2 } },
          { type: "set-string", assignment: "hosts=a\\,web" },
        ],
      },
    ]);
  });

  it.each([
    [{ path: "elsewhere" }, "source"],
    [{ path: "." }, "source"],
    [{ path: "../outside" }, "source"],
    [{ path: "web", plugin: { name: "run" } }, "plugin"],
    [{ path: "web", helm: { valueFiles: ["https://values.example/a.yaml"] } }, "URL"],
    [{ path: "web", helm: { valueFiles: ["none.yaml"] } }, "none.yaml"],
  ])("names the source %j as not checked", async (source, term) => {
    const files = {
      ...chart("web"),
      "argo/web.yaml": application("web", { source: { repoURL: URL, ...source } }),
    };
    const { reasons, deployed } = await opened(files);
    expect(reasons["application/ops/web"]).toContain(term);
    expect(reasons["application/ops/web"]).toMatchSnapshot();
    expect(deployed).toEqual([]);
  });

  const apps = { "apps/web/app.yaml": app("web", 1, ""), "apps/cart/app.yaml": app("cart", 1, "") };
  const template = (name: string, path: string, cluster: string) => ({
    metadata: { name },
    spec: { source: { repoURL: URL, path }, destination: { name: cluster, namespace: "shop" } },
  });
  const list = { list: { elements: [{ cluster: "east" }, { cluster: "west" }] } };

  it("checks each cluster of a list generator by itself", async () => {
    const spec = { generators: [list], template: template("{{cluster}}", "apps/web", "{{ cluster }}") };
    const { sources } = await opened({ "apps/web/app.yaml": app("web"), "set.yaml": applicationSet(spec) });
    expect(sources).toEqual({ east: ["apps/web/app.yaml"], west: ["apps/web/app.yaml"] });
  });

  it("evaluates a matrix with a directory generator and Go templates", async () => {
    const git = { repoURL: URL, directories: [{ path: "apps/*" }, { path: "apps/cart", exclude: true }] };
    const spec = {
      goTemplate: true,
      generators: [{ matrix: { generators: [list, { git }] } }],
      template: template(
        "{{.cluster}}-{{index .path.segments 1}}",
        "{{ .path.path }}",
        '{{ .cluster | upper | replace "T" "" }}',
      ),
    };
    const { sources } = await opened({ ...apps, "argo/set.yaml": applicationSet(spec) });
    expect(sources).toEqual({
      EAS: ["apps/web/app.yaml"],
      WES: ["apps/web/app.yaml"],
      repo: ["argo/set.yaml", "apps/cart/app.yaml"],
    });
  });

  it("checks once what a clusters generator sends to every cluster alike", async () => {
    const spec = { generators: [{ clusters: {} }], template: template("{{name}}", "apps/web", "{{name}}") };
    const { objects, reasons } = await opened({
      "apps/web/app.yaml": app("web", 1, ""),
      "set.yaml": applicationSet(spec),
    });
    expect(objects).toMatchObject([{ metadata: { namespace: "shop" } }, { metadata: { namespace: "shop" } }]);
    expect(reasons).toEqual({});
  });

  it("keeps apart the clusters that two selectors stand for", async () => {
    const generator = (env: string) => ({ clusters: { selector: { matchLabels: { env } } } });
    const spec = {
      generators: [generator("dev"), generator("prod")],
      template: template("web", "apps/web", "{{name}}"),
    };
    const { sources } = await opened({ "apps/web/app.yaml": app("web"), "set.yaml": applicationSet(spec) });
    expect(Object.keys(sources)).toEqual(["env=dev", "env=prod"]);
  });

  it("does not check a file that its Application leaves out, nor follow a pattern that could take hours", async () => {
    const files = (include: string) => ({
      "argo/web.yaml": application("web", { source: { repoURL: URL, path: "k8s", directory: { include } } }),
      "k8s/app.yaml": app("web"),
      "k8s/old/app.yaml": app("old"),
    });
    const { objects, reasons } = await opened(files("{*.yaml,*.yml}"));
    expect(objects).toHaveLength(2);
    expect(reasons["k8s/old/app.yaml"]).toContain("leaves it out");
    expect((await opened(files("*a".repeat(14)))).reasons["application/ops/web"]).toContain(
      "too many wildcards",
    );
  });

  it.each([
    [
      { generators: [{ clusters: {} }], template: template("a", "apps/{{ .name }}", "east") },
      "clusters generator",
    ],
    [{ template: template("a", "{{ if .x }}apps/web{{ end }}", "east") }, "condition"],
    [{ template: template("a", "apps/{{ .missing }}", "east") }, "parameter"],
  ])("does not guess what an ApplicationSet generates (case %#)", async (change: object, term) => {
    const spec = {
      goTemplate: true,
      generators: [list],
      template: template("a", "apps/web", "east"),
      ...change,
    };
    const { reasons, deployed } = await opened({ ...apps, "argo/set.yaml": applicationSet(spec) });
    expect(reasons["applicationset/ops/all"]).toContain(term);
    expect(reasons["applicationset/ops/all"]).toMatchSnapshot();
    expect(deployed).toEqual([]);
  });
});

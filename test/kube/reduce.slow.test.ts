import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { isMapping } from "../../src/base/units/plain-data.ts";
import type { LifecycleHandler } from "../../src/kube/api/containers.ts";
import { preStopSeconds } from "../../src/kube/api/pods.ts";
import { FIELDS as API_TYPES } from "../../src/kube/read/api-rules/fields.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import * as allowed from "../../src/kube/read/reduce/allowed-fields.ts";
import { reducedManifest } from "../../src/kube/read/reduce/reduce.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { CLOUD_PRODUCTS } from "../../src/scenario/cloud-products.ts";
import { productFilesOf } from "../architecture/sources.ts";

type Manifest = Readonly<Record<string, unknown>>;

const words = (...lines: string[]): string[] => lines.join(" ").split(" ");
const textOf = (file: string): string => readFileSync(file, "utf8");

function filesIn(folder: string, pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => pattern.test(name))
    .map((name) => `${folder}/${name}`)
    .sort();
}

function manifestsIn(data: unknown): Manifest[] {
  if (typeof data !== "object" || data === null) return [];
  if (isMapping(data) && typeof data.kind === "string" && isMapping(data.metadata) && !("items" in data))
    return String(data.apiVersion).startsWith("seatrial.dev/") ? manifestsIn(data.spec) : [data];
  return Object.values(data).flatMap(manifestsIn);
}

const parsed = (text: string): Manifest[] =>
  readYaml(text, "f.yaml", new Problems()).flatMap(({ data }) => manifestsIn(data));

/** What the simulation gets. The objects carry annotations and commands, of which it uses only some facts. */
function simulated(manifest: Manifest): { objects: unknown; errors: string[]; unmodelled: string[] } {
  const problems = new Problems();
  const document = { file: "f.yaml", data: manifest, positionOf: () => ({ line: 1, column: 1 }) };
  const text = JSON.stringify(
    readManifests([document], problems, { products: KNOWN_PRODUCTS }),
    (key, value: unknown) => {
      if (key === "preStop" && isMapping(value))
        return [value.type, preStopSeconds(value as LifecycleHandler)];
      if (key === "annotations" && isMapping(value))
        return Object.entries(value).flatMap(
          ([name, text]) => KNOWN_PRODUCTS.reducedAnnotation(name, String(text)) ?? [],
        );
      if (key === "staticCommand") return undefined;
      return typeof value === "bigint" ? String(value) : value;
    },
  );
  const all = problems.list();
  return {
    objects: JSON.parse(text),
    errors: all.filter(({ severity }) => severity === "error").map(formatProblem),
    unmodelled: all.filter(({ isUnmodelled }) => isUnmodelled).map(formatProblem),
  };
}

describe("A reduced manifest", () => {
  it("is read like the original, for the objects of the examples and of recordings of real clusters", () => {
    const manifests = [
      ...["scenarios", "docs/examples", "test/kube"]
        .flatMap((folder) => filesIn(folder, /\.yaml$/))
        .flatMap((file) => parsed(textOf(file))),
      ...filesIn("tools/recordings", /01\.json$/).flatMap((file) => manifestsIn(JSON.parse(textOf(file)))),
    ];
    expect(new Set(manifests.map(({ kind }) => kind)).size).toBeGreaterThan(25);
    for (const manifest of manifests) {
      const original = simulated(manifest);
      if (original.errors.length === 0)
        expect(
          simulated(reducedManifest(manifest, KNOWN_PRODUCTS)),
          JSON.stringify(manifest.metadata),
        ).toEqual(original);
    }
  });

  it("keeps every field that a reader asks for", () => {
    const { text, other, closed } = KNOWN_PRODUCTS.operatorFields;
    const isListed = new Set(
      [...Object.values(allowed), ...Object.values(KNOWN_PRODUCTS.allowedFields), text, other, closed]
        .filter((table) => typeof table !== "function")
        .flatMap((table) => [...table].flat().flatMap((one) => (typeof one === "string" ? one : [...one])))
        .flatMap((name) => [name, ...name.split(".")]),
    );
    const operators = productFilesOf("products/lists/objects.ts").filter(
      (path) => !path.endsWith("/objects.ts"),
    );
    const asked = [
      ...filesIn("src/kube/read", /^(kinds|operators)\/.*\.ts$|^unmodelled-fields/),
      ...operators.map((path) => `src/${path}`),
    ]
      .flatMap((file) => [
        ...textOf(file).matchAll(/(?:\.at|\.in|\bpick|\blistAt|\bat)\(([^()]*)\)|path: \[(.*?)\]/g),
      ])
      .flatMap(([, call, path]) => [...(call ?? path ?? "").matchAll(/"([\w.]+)"/g)].map(([, name]) => name));
    expect(asked.length).toBeGreaterThan(500);
    // The flags of static pods become fields of the scenario. The others are values or the keys of a map.
    const unlisted = [...new Set(asked)].filter((name) => !isListed.has(name ?? ""));
    // An operator's free-form configuration can hold credentials, so a rule carries the timers that are read from it.
    const configuration = [
      "additionalConfig",
      "advancedConfig",
      "automationConfig",
      "rabbitmq",
      "replicaSet",
      "settings",
    ];
    // Of `args` and `hostAliases`, a copy has only what was derived from them.
    const others = ["DisableWaitForPodsReady", "Value", "args", "hostAliases"];
    expect(unlisted.sort()).toEqual([...others, ...configuration].sort());
  });

  it("keeps every annotation that the source looks up", () => {
    const source = filesIn("src", /\.ts$/).map(textOf).join("\n");
    const constants = new Map([...source.matchAll(/const (\w+) =\s+"([^"]+)"/g)].map(([, a, b]) => [a, b]));
    const lookUps = /annotations(?:\[|\.at\(|", |, )("[^"]+"|[A-Z_]+\b)|\b([A-Z_]+) in [\w.]*annotations/g;
    const keys = [
      ...[...source.matchAll(lookUps)].map(([, a, b = ""]) => constants.get(a ?? b) ?? a?.slice(1, -1) ?? b),
      ...Object.values(CLOUD_PRODUCTS)
        .flatMap((products) => Object.values(products))
        .flatMap(({ checkAnnotations = {} }) => Object.values(checkAnnotations)),
    ].filter((key) => /\/.*\w$/.test(key));
    expect(new Set(keys).size).toBeGreaterThan(40);
    // Node groups become fields of the scenario. The other two are read only while a kustomization is rendered.
    expect(
      [...new Set(keys)].filter((key) => KNOWN_PRODUCTS.reducedAnnotation(key, "1") === undefined).sort(),
    ).toEqual([
      "cluster.x-k8s.io/cluster-api-autoscaler-node-group-min-size",
      "config.kubernetes.io/local-config",
      "config.kubernetes.io/origin",
    ]);
  });

  it("keeps finalizers only while they hold a deleted object", () => {
    const finalizers = ["example.com/backup"];
    const metadataOf = (metadata: Manifest) =>
      reducedManifest({ apiVersion: "v1", kind: "Pod", metadata }, KNOWN_PRODUCTS).metadata;
    expect(metadataOf({ name: "a", finalizers })).toEqual({ name: "a" });
    expect(metadataOf({ finalizers, deletionTimestamp: "2026-03-02T08:00:00Z" })).toMatchObject({
      finalizers,
    });
  });

  it("keeps text only in these fields of the Kubernetes API", () => {
    const types = new Map(
      API_TYPES.trim()
        .split(/\n(?! )/)
        .map((entry) => entry.split(/\s+/))
        .map(([name = "", ...fields]) => [name, fields.map((field) => field.split(":"))]),
    );
    const filled = (type: string, owner: string): unknown => {
      if (type.startsWith("[")) return [filled(type.slice(1, -1), owner)];
      if (type === "{string}") return { "example.com/any": `<${owner}>` };
      if (type === "string") return `<${owner}>`;
      const fields = types.get(type)?.map(([name, inner = ""]) => [name, filled(inner, `${type}.${name}`)]);
      // A mapping of amounts cannot be told from one with an unknown field.
      const isAmounts = type === "VolumeNodeResources" || type === "Overhead";
      return fields && Object.fromEntries(isAmounts ? fields : [...fields, ["unknown", `<${type}.unknown>`]]);
    };
    const kinds = [...types].filter(([, fields]) => fields.some(([name]) => name === "metadata"));
    const roots = kinds.filter(([, fields]) => fields.some(([name]) => name === "kind"));
    const text = JSON.stringify(
      roots.map(([kind]) => reducedManifest(filled(kind, kind) as Manifest, KNOWN_PRODUCTS)),
    );
    const kept = [...text.matchAll(/<(.*?)>/g)].map(([, field = ""]) => field);
    // Types, and the names of objects and of their parts.
    const isName = /\.(apiVersion|apiGroup|kind|type|operator|uid|name|namespace|\w+Name)$/;
    expect([...new Set(kept.filter((field) => !isName.test(field)))].sort()).toEqual(
      words(
        "AWSElasticBlockStoreVolumeSource.volumeID AzureDiskVolumeSource.diskURI CSINodeDriver.topologyKeys",
        "CSIPersistentVolumeSource.driver CSIPersistentVolumeSource.volumeHandle CSIVolumeSource.driver",
        "Capabilities.add Capabilities.drop CinderPersistentVolumeSource.volumeID CinderVolumeSource.volumeID",
        "Container.image Container.restartPolicy ContainerImage.names ContainerPort.hostIP",
        "ContainerResourceMetricSource.container ContainerRestartRule.action CronJobSpec.schedule",
        "CronJobSpec.timeZone EmptyDirVolumeSource.medium HPAScalingRules.selectPolicy HTTPIngressPath.path",
        "IPBlock.cidr IPBlock.except ISCSIPersistentVolumeSource.iqn ISCSIVolumeSource.iqn",
        "ImageVolumeSource.reference IngressRule.host JobSpec.managedBy LabelSelector.matchLabels",
        "LabelSelectorRequirement.key LabelSelectorRequirement.values NodeCondition.reason",
        "NodeSelectorRequirement.key NodeSelectorRequirement.values NodeSpec.providerID",
        "NodeStatus.declaredFeatures NodeSystemInfo.kubeletVersion NodeSystemInfo.osImage ObjectMeta.labels",
        "PodAffinityTerm.matchLabelKeys PodAffinityTerm.mismatchLabelKeys PodAffinityTerm.namespaces",
        "PodAffinityTerm.topologyKey PodDNSConfig.nameservers PodReadinessGate.conditionType PodSpec.nodeSelector",
        "PortworxVolumeSource.volumeID RBDPersistentVolumeSource.image RBDPersistentVolumeSource.monitors",
        "RBDPersistentVolumeSource.pool RBDVolumeSource.image RBDVolumeSource.monitors RBDVolumeSource.pool",
        "ReplicationControllerSpec.selector RuleWithOperations.apiGroups RuleWithOperations.apiVersions RuleWithOperations.resources RuleWithOperations.scope",
        "RuntimeClass.handler Scheduling.nodeSelector ScopedResourceSelectorRequirement.values",
        "ServicePort.appProtocol",
        "ServiceSpec.clusterIP ServiceSpec.loadBalancerClass ServiceSpec.loadBalancerIP ServiceSpec.selector ServiceSpec.trafficDistribution",
        "StatefulSetPersistentVolumeClaimRetentionPolicy.whenDeleted",
        "StatefulSetPersistentVolumeClaimRetentionPolicy.whenScaled StorageClass.provisioner",
        "SuccessPolicyRule.succeededIndexes Taint.key Taint.value Toleration.key Toleration.value",
        "TopologyConstraint.key TopologySelectorLabelRequirement.key TopologySelectorLabelRequirement.values",
        "TopologySpreadConstraint.matchLabelKeys TopologySpreadConstraint.topologyKey",
        "VolumeAttachmentSpec.attacher",
      ),
    );
  });

  it.each([
    [
      '{exec: {command: [sh, -c, "login -p hunter2; sleep 10; sleep 0.5m"]}}',
      { exec: { command: ["sleep", "40"] } },
    ],
    ["{exec: {command: [login, hunter2]}}", { exec: { command: ["removed"] } }],
    ["{httpGet: {path: /hunter2, host: hunter2, port: 80}}", { httpGet: { host: "removed", port: 80 } }],
  ])("keeps only the duration and the kind of the preStop hook %s", (hook, preStop) => {
    const [pod = {}] = parsed(
      `{kind: Pod, metadata: {}, spec: {containers: [{lifecycle: {preStop: ${hook}}}]}}`,
    );
    expect(reducedManifest(pod, KNOWN_PRODUCTS).spec).toEqual({ containers: [{ lifecycle: { preStop } }] });
  });

  it("routes like an Ingress whose actions and redirects hold credentials", () => {
    const actions = {
      split: {
        Type: "forward",
        ForwardConfig: { TargetGroups: [{ ServiceName: "a", ServicePort: 80, Weight: 3 }] },
      },
      https: { type: "redirect", redirectConfig: { protocol: "HTTPS", path: "/#{path}", port: "443" } },
      away: { type: "redirect", redirectConfig: { protocol: "HTTPS", query: "token=hunter2" } },
      fixed: { type: "fixed-response", fixedResponseConfig: { messageBody: "hunter2" } },
    };
    const annotations = Object.fromEntries([
      ...Object.entries(actions).map(([name, one]) => [
        `alb.ingress.kubernetes.io/actions.${name}`,
        JSON.stringify(one),
      ]),
      ["nginx.ingress.kubernetes.io/rewrite-target", "/$1?token=hunter2"],
      ["nginx.ingress.kubernetes.io/auth-url", "https://me:hunter2@auth.example"],
    ]);
    const paths = Object.keys(actions).map((name) => ({
      path: `/${name}`,
      pathType: "Prefix",
      backend: { service: { name, port: { name: "use-annotation" } } },
    }));
    const ingress = {
      kind: "Ingress",
      metadata: { name: "x", annotations },
      spec: { rules: [{ http: { paths } }] },
    };
    expect(JSON.stringify(reducedManifest(ingress, KNOWN_PRODUCTS))).not.toContain("hunter2");
    expect(simulated(reducedManifest(ingress, KNOWN_PRODUCTS))).toEqual(simulated(ingress));
    expect(simulated(ingress)).toMatchObject({ errors: [], objects: [{ rules: { length: 3 } }] });
  });
});

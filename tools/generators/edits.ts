/** Edits of generated applications for the tests of `--baseline`: those that do no harm, and those that do. */
import type { Severity } from "../../src/base/check/result.ts";
import { isMapping, valueAt } from "../../src/base/units/plain-data.ts";
import type { RandomStream } from "../../src/engine/random.ts";
import { type Application, generateApplication, manifestText, pick } from "./applications.ts";

type Manifest = Record<string, unknown>;
type Path = readonly (string | number)[];

/** The text of each file of one application, by its path. */
export type Files = Readonly<Record<string, string>>;

export type Edit = (application: Application, random: RandomStream) => Files;

const ZONE = "topology.kubernetes.io/zone";
const POD = ["spec", "template", "spec"] as const;
const CONTAINER = [...POD, "containers", 0] as const;

export function unedited({ name, manifests }: Application): Files {
  return { [`${name}.yaml`]: manifestText(manifests) };
}

export const HARMLESS_EDITS: Readonly<Record<string, Edit>> = {
  requests: (app, random) =>
    inWorkload(app, [...CONTAINER, "resources"], {
      requests: { cpu: pick(random, ["10m", "2", "30"]), memory: pick(random, ["16Mi", "1Gi", "100Gi"]) },
    }),
  noRequests: (app) => inWorkload(app, [...CONTAINER, "resources"], undefined),
  limits: (app) => inWorkload(app, [...CONTAINER, "resources", "limits"], { memory: "4Gi" }),
  imageTag: (app, random) =>
    inWorkload(
      app,
      [...CONTAINER, "image"],
      `${valueAt(app.manifests[0], [...CONTAINER, "image"])}.${random.below(9)}`,
    ),
  environment: (app) => inWorkload(app, [...CONTAINER, "env"], [{ name: "LOG_LEVEL", value: "debug" }]),
  annotation: (app, random) =>
    inWorkload(app, ["spec", "template", "metadata", "annotations"], { checksum: `c${random.below(1e6)}` }),
  podLabel: (app) => inWorkload(app, ["spec", "template", "metadata", "labels", "team"], "blue"),
  sidecar: (app) =>
    inWorkload(app, [...POD, "containers", 1], { name: "logs", image: "registry.example/logs:1" }),
  documentOrder: (app) => withManifests(app, app.manifests.toReversed()),
  keyOrder: (app) => withManifests(app, app.manifests.map(withReversedKeys) as Manifest[]),
  movedFiles: ({ name, manifests }) =>
    Object.fromEntries(manifests.map((one, index) => [`${name}/${9 - index}.yaml`, manifestText([one])])),
  otherApplication: (app, random) => ({
    ...unedited(app),
    ...unedited(generateApplication(String(random.below(1e6)), "added")),
  }),
  newCaller: (app, random) => {
    const caller = generateApplication(String(random.below(1e6)), "caller");
    const env = [{ name: "BACKEND_URL", value: `http://${app.name}.${app.namespace}:8080` }];
    return { ...unedited(app), ...inWorkload(caller, [...CONTAINER, "env"], env) };
  },
  // Two more keep the number of members odd. One pod for each zone, or one volume, leaves no place for more.
  moreReplicas: (app) =>
    ["noZoneForSurge", "tooManyForZones", "sharedClaim", "oneDatabase"].includes(app.weakness ?? "")
      ? unedited(app)
      : inWorkload(app, ["spec", "replicas"], app.pods + 2),
  deletedApplication: () => ({}),
};

export interface HarmfulEdit {
  /** The `--fail-on` at which the edit must fail a check. */
  readonly failOn: Severity;
  /** Set if the edit also harms an application that is already weak. The others need a well-built Deployment. */
  readonly harmsAny?: true;
  readonly edit: Edit;
}

const loss = (edit: Edit): HarmfulEdit => ({ failOn: "critical", harmsAny: true, edit });
const critical = (edit: Edit): HarmfulEdit => ({ failOn: "critical", edit });
const warning = (edit: Edit): HarmfulEdit => ({ failOn: "warning", edit });

export const HARMFUL_EDITS: Readonly<Record<string, HarmfulEdit>> = {
  mistypedSelector: loss((app) => inObject(app, "Service", ["spec", "selector", "app"], `${app.name}x`)),
  noSelector: loss((app) => inObject(app, "Service", ["spec", "selector"], undefined)),
  externalName: loss((app) =>
    inObject(app, "Service", ["spec"], { type: "ExternalName", externalName: "example.com" }),
  ),
  otherPodLabels: loss((app) => {
    const [workload, ...others] = app.manifests;
    const renamed = JSON.stringify(workload).replaceAll(`"app":"${app.name}"`, '"app":"renamed"');
    return withManifests(app, [JSON.parse(renamed), ...others]);
  }),
  noReplicas: loss((app) => inWorkload(app, ["spec", "replicas"], 0)),
  deletedWorkload: loss((app) => withManifests(app, app.manifests.slice(1))),
  deletedService: loss((app) =>
    withManifests(
      app,
      app.manifests.filter(({ kind }) => kind !== "Service"),
    ),
  ),
  neverScheduled: loss((app) => inWorkload(app, [...POD, "schedulerName"], "absent")),
  helmRelease: loss((app) => {
    const metadata = { name: "release", namespace: app.namespace };
    const spec = { chart: { spec: { chart: app.name } } };
    return withManifests(app, [
      { apiVersion: "helm.toolkit.fluxcd.io/v2", kind: "HelmRelease", metadata, spec },
    ]);
  }),
  encryptedFile: loss(({ name }) => ({ [`${name}.yaml.enc`]: "unreadable" })),
  wrongPortName: loss((app) => inObject(app, "Service", ["spec", "ports", 0, "targetPort"], "absent")),
  oneReplica: critical((app) => inWorkload(app, ["spec", "replicas"], 1)),
  oneZone: critical((app) => inWorkload(app, [...POD, "nodeSelector"], { [ZONE]: "zone-b" })),
  selfAffinity: critical((app) => {
    const terms = [{ topologyKey: ZONE, labelSelector: { matchLabels: { app: app.name } } }];
    const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
    return withPlacement(app, app.pods, affinity);
  }),
  slowRecreate: critical((app) => {
    const slow = edited(app, "Deployment", [...CONTAINER, "readinessProbe", "initialDelaySeconds"], 90);
    return inWorkload(slow, ["spec", "strategy"], { type: "Recreate" });
  }),
  noSpread: warning((app, random) => withPlacement(app, pick(random, [2, 3]), undefined)),
  recreate: warning((app) => inWorkload(app, ["spec", "strategy"], { type: "Recreate" })),
  strictBudget: warning((app) => inObject(app, "PodDisruptionBudget", ["spec", "maxUnavailable"], 0)),
  uselessBudget: warning((app) => inObject(app, "PodDisruptionBudget", ["spec", "maxUnavailable"], "100%")),
};

function withPlacement(app: Application, replicas: number, affinity: Manifest | undefined): Files {
  const unspread = edited(app, "Deployment", [...POD, "topologySpreadConstraints"], undefined);
  return inWorkload(
    edited(unspread, "Deployment", ["spec", "replicas"], replicas),
    [...POD, "affinity"],
    affinity,
  );
}

function inWorkload(app: Application, path: Path, value: unknown): Files {
  return inObject(app, String(app.manifests[0]?.kind), path, value);
}

function inObject(app: Application, kind: string, path: Path, value: unknown): Files {
  return unedited(edited(app, kind, path, value));
}

function withManifests(app: Application, manifests: readonly Manifest[]): Files {
  return unedited({ ...app, manifests });
}

function edited(app: Application, kind: string, path: Path, value: unknown): Application {
  const manifests = app.manifests.map((one) =>
    one.kind === kind ? (withValue(one, path, value) as Manifest) : one,
  );
  return { ...app, manifests };
}

function withValue(data: unknown, [step, ...rest]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  const below = withValue(valueAt(data, [step]), rest, value);
  if (Array.isArray(data)) return data.toSpliced(Number(step), 1, below);
  return { ...(isMapping(data) && data), [step]: below };
}

function withReversedKeys(data: unknown): unknown {
  if (Array.isArray(data)) return data.map(withReversedKeys);
  if (!isMapping(data)) return data;
  return Object.fromEntries(
    Object.entries(data)
      .map(([key, value]) => [key, withReversedKeys(value)])
      .toReversed(),
  );
}

/** Puts a marker into every free-text field of generated manifests that the simulation does not need. */
import { gunzipSync } from "node:zlib";
import { isMapping } from "../../../src/base/units/plain-data.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import {
  generateApplication,
  WEAKNESSES,
  type WeaknessName,
} from "../../../tools/generators/applications.ts";
import { generateSnapshot } from "../../../tools/generators/clusters.ts";

export type Manifest = Record<string, unknown>;

/** Each marker is this text, followed by the name of its place, so that a failure says what leaked. */
export const MARKER = "m4rk3r";
/** A password of digits is a number in YAML. */
export const NUMERIC_MARKER = 7_340_091_827;

/** Returns the markers in a text, also those in base64 and in compressed data, as reports and jobs embed it. */
export function markersIn(text: string): string[] {
  const inner = [...text.matchAll(/[\w+/]{12,}/g)].flatMap(([run]) => {
    const bytes = Buffer.from(run, "base64");
    return markersIn((run.startsWith("H4sI") ? gunzipSync(bytes) : bytes).toString("latin1"));
  });
  return [
    ...new Set([...(text.match(new RegExp(`${MARKER}[\\w./-]*|${NUMERIC_MARKER}`, "g")) ?? []), ...inner]),
  ];
}

const mark = (place: string): string => `${MARKER}-${place}`;
const asManifest = (value: unknown): Manifest => (isMapping(value) ? value : {});
const listOf = (value: unknown): Manifest[] => (Array.isArray(value) ? value : []);

export interface MarkedInput {
  readonly manifests: readonly Manifest[];
  readonly snapshot: readonly Manifest[];
  /** The `namespace/name` of a Deployment. */
  readonly deployment: string;
}

/** The input has an application with one replica, and one with a weakness that the seed chooses. */
export function markedInput(seed: string): MarkedInput {
  const weaknesses = Object.keys(WEAKNESSES) as WeaknessName[];
  const weakness = weaknesses[new RandomStreams(seed).stream("weakness").below(weaknesses.length)];
  const web = generateApplication(seed, "web", "oneReplica");
  const applications = [web, generateApplication(seed, "other", weakness, 3)];
  const { namespace } = web;
  const cluster = generateSnapshot(seed, { zones: 3, nodesPerZone: 1, cores: 16 }, applications);
  const manifests = [...applications.flatMap((one) => one.manifests), ...otherObjects(namespace)];
  return {
    manifests: [...manifests, ...customResources(namespace)].map(marked),
    snapshot: [...cluster, ...otherObjects(namespace), ...barePods(namespace)].map(marked).map(asStored),
    deployment: `${namespace}/web`,
  };
}

function marked(manifest: Manifest): Manifest {
  const spec = asManifest(manifest.spec);
  const own = { ...manifest, metadata: markedMetadata(manifest.metadata) };
  if (manifest.kind === "Pod") return { ...own, spec: markedPodSpec(spec) };
  const template = asManifest(spec.template);
  if (template.spec === undefined) return own;
  const pod = { metadata: markedMetadata(template.metadata), spec: markedPodSpec(asManifest(template.spec)) };
  return { ...own, spec: { ...spec, template: pod } };
}

function markedMetadata(metadata: unknown): Manifest {
  const keys = [
    "example.com/token",
    "kubectl.kubernetes.io/last-applied-configuration",
    "vault.hashicorp.com/agent-inject-template-db",
    "service.beta.kubernetes.io/aws-load-balancer-ssl-cert",
    "service.beta.kubernetes.io/aws-load-balancer-attributes",
    "alb.ingress.kubernetes.io/auth-idp-oidc",
    "nginx.ingress.kubernetes.io/auth-url",
    "nginx.ingress.kubernetes.io/auth-snippet",
    "nginx.ingress.kubernetes.io/configuration-snippet",
  ];
  const annotations = Object.fromEntries(keys.map((key) => [key, mark(key)]));
  const own = asManifest(metadata);
  return {
    ...own,
    annotations: { ...annotations, ...asManifest(own.annotations) },
    finalizers: [mark("finalizer")],
  };
}

function markedPodSpec(spec: Manifest): Manifest {
  const volumes = {
    csi: { driver: "csi.example", volumeAttributes: { token: mark("volume-attribute") } },
    flexVolume: { driver: mark("flex-driver"), options: { password: mark("flex-option") } },
    gitRepo: { repository: `https://me:${mark("git")}@git.example/repository` },
    nfs: { server: mark("nfs-server"), path: `/${mark("nfs-path")}` },
    hostPath: { path: `/${mark("host-path")}` },
    configMap: { name: "settings" },
    secret: { secretName: "credentials", items: [{ key: "file", path: mark("secret-path") }] },
  };
  return {
    ...spec,
    containers: listOf(spec.containers).map(markedContainer),
    initContainers: [{ name: "wait", image: "busybox", command: ["login", mark("init-command")] }],
    volumes: [
      ...listOf(spec.volumes),
      ...Object.entries(volumes).map(([source, fields]) => ({
        name: source.toLowerCase(),
        [source]: fields,
      })),
    ],
    hostname: mark("hostname"),
    hostAliases: [{ ip: "192.0.2.1", hostnames: [mark("host-alias")] }],
    dnsConfig: { options: [{ name: mark("dns-name"), value: mark("dns-value") }] },
    imagePullSecrets: [{ name: mark("pull-secret") }],
    serviceAccountName: mark("service-account"),
    securityContext: { windowsOptions: { gmsaCredentialSpec: mark("gmsa") } },
  };
}

function markedContainer(container: Manifest): Manifest {
  const httpGet = {
    port: 8080,
    host: mark("probe-host"),
    path: `/ready?token=${mark("probe-path")}`,
    httpHeaders: [{ name: "Authorization", value: mark("probe-header") }],
  };
  const { httpGet: _, tcpSocket: __, ...timing } = asManifest(container.readinessProbe);
  const { sleep } = asManifest(asManifest(container.lifecycle).preStop);
  const preStop = ["sh", "-c", `leave ${mark("pre-stop")}; sleep ${asManifest(sleep).seconds ?? 0}`];
  return {
    ...container,
    image: `me:${mark("image")}@registry.example/${container.image}`,
    command: ["server", `--password=${mark("command")}`],
    args: ["--token", mark("argument")],
    workingDir: `/${mark("working-directory")}`,
    terminationMessagePath: `/${mark("termination-path")}`,
    env: [
      { name: "PASSWORD", value: mark("variable") },
      { name: "WEB_URL", value: `http://me:${mark("url")}@web:80/${mark("url-path")}` },
      { name: "KEY", valueFrom: { secretKeyRef: { name: "credentials", key: "key" } } },
    ],
    envFrom: [{ configMapRef: { name: "settings" } }, { secretRef: { name: "credentials" } }],
    volumeMounts: [{ name: "secret", mountPath: `/${mark("mount-path")}`, subPath: mark("sub-path") }],
    ...(container.readinessProbe !== undefined && { readinessProbe: { ...timing, httpGet } }),
    livenessProbe: { exec: { command: ["ping", mark("probe-command")] } },
    startupProbe: { grpc: { port: 8080, service: mark("grpc-service") }, failureThreshold: 30 },
    lifecycle: { postStart: { httpGet }, preStop: { exec: { command: preStop } } },
  };
}

function otherObjects(namespace: string): Manifest[] {
  const object = (apiVersion: string, kind: string, name: string, fields: Manifest): Manifest => ({
    apiVersion,
    kind,
    metadata: { namespace, name },
    ...fields,
  });
  const backend = { service: { name: "web", port: { number: 80 } } };
  const header = { set: [{ name: "Authorization", value: mark("header-filter") }] };
  const webhook = {
    name: "policy.example.com",
    clientConfig: { url: `https://hook.example/${mark("webhook-url")}`, caBundle: btoa(mark("ca-bundle")) },
    matchConditions: [{ name: "token", expression: mark("match-condition") }],
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  };
  return [
    object("v1", "ConfigMap", "settings", {
      data: { db: mark("config-map"), "app.ini": `url = http://me:${mark("file")}@web:80` },
    }),
    object("v1", "Secret", "credentials", {
      data: { key: btoa(mark("secret-data")) },
      stringData: { file: mark("secret-text") },
    }),
    object("v1", "Service", "outside", {
      spec: { type: "ExternalName", externalName: mark("external-name") },
    }),
    object("networking.k8s.io/v1", "Ingress", "web", {
      spec: {
        tls: [{ secretName: mark("tls-secret") }],
        rules: [{ http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }],
      },
    }),
    object("gateway.networking.k8s.io/v1", "HTTPRoute", "web", {
      spec: {
        rules: [
          {
            filters: [{ type: "RequestHeaderModifier", requestHeaderModifier: header }],
            backendRefs: [{ name: "web", port: 80 }],
          },
        ],
      },
    }),
    object("storage.k8s.io/v1", "StorageClass", "share", {
      provisioner: "csi.example",
      parameters: { name: mark("class-parameter") },
      mountOptions: [`password=${mark("class-mount-option")}`],
    }),
    object("v1", "PersistentVolume", "share", {
      spec: {
        capacity: { storage: "1Gi" },
        accessModes: ["ReadWriteMany"],
        storageClassName: "share",
        mountOptions: [`password=${mark("mount-option")}`],
        csi: { driver: "csi.example", volumeHandle: "share", volumeAttributes: { key: mark("attribute") } },
      },
    }),
    object("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 1, description: mark("description") }),
    object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "policy", {
      webhooks: [webhook],
    }),
    object("resource.k8s.io/v1", "DeviceClass", "gpu", {
      spec: { config: [{ opaque: { driver: "gpu.example", parameters: { name: mark("device") } } }] },
    }),
    object("example.com/v1", "Database", "unknown", { spec: { replicas: 1, name: mark("unknown-kind") } }),
  ];
}

function customResources(namespace: string): Manifest[] {
  const env = [{ name: "PASSWORD", value: mark("operator-variable") }];
  const resources: [apiVersion: string, kind: string, spec: Manifest][] = [
    [
      "rabbitmq.com/v1beta1",
      "RabbitmqCluster",
      {
        replicas: 1,
        rabbitmq: {
          additionalConfig: `default_pass = ${mark("operator-configuration")}`,
          pin: NUMERIC_MARKER,
        },
        override: {
          statefulSet: { spec: { template: { spec: { containers: [{ name: "rabbitmq", env }] } } } },
        },
      },
    ],
    [
      "keda.sh/v1alpha1",
      "ScaledObject",
      {
        scaleTargetRef: { name: "web" },
        triggers: [
          { type: "rabbitmq", metadata: { host: mark("trigger-host"), queueName: mark("trigger-queue") } },
        ],
      },
    ],
  ];
  return resources.map(([apiVersion, kind, spec]) => ({
    apiVersion,
    kind,
    metadata: { namespace, name: "mq" },
    spec,
  }));
}

/** A static pod of the control plane on every node, and a pod that waits to be scheduled. */
function barePods(namespace: string): Manifest[] {
  const pod = (metadata: Manifest, spec: Manifest, phase: string): Manifest => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata,
    spec: { ...spec, containers: [{ name: "etcd", image: "etcd" }] },
    status: { phase },
  });
  const annotations = { "kubernetes.io/config.mirror": mark("mirror") };
  return [
    ...["node-a1", "node-b1", "node-c1"].map((nodeName) =>
      pod({ namespace: "kube-system", name: `etcd-${nodeName}`, annotations }, { nodeName }, "Running"),
    ),
    pod({ namespace, name: "waiting" }, {}, "Pending"),
    pod({ namespace, name: "stuck" }, { nodeSelector: { disk: "none" } }, "Pending"),
  ];
}

/** Adds what an API server and the controllers write, and the fields of a later version of Kubernetes. */
function asStored(manifest: Manifest, index: number): Manifest {
  const status = asManifest(manifest.status);
  const state = { terminated: { message: mark("termination-message") } };
  return {
    ...manifest,
    metadata: {
      ...asManifest(manifest.metadata),
      uid: `uid-${index}`,
      managedFields: [{ manager: mark("manager") }],
    },
    ...(isMapping(manifest.spec) && {
      spec: { ...manifest.spec, token: mark("new-field"), pin: NUMERIC_MARKER },
    }),
    status: {
      ...status,
      message: mark("status"),
      conditions: [
        ...listOf(status.conditions),
        { type: "Other", status: "False", message: mark("condition") },
      ],
      ...(manifest.kind === "Pod" && { containerStatuses: [{ name: "main", lastState: state }] }),
    },
  };
}

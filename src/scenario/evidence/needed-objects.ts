/**
 * Finds the objects without which a workload's pods do not start, and those that a cluster's manifests provide.
 *
 * A missing object alone proves little, because Secrets in particular are often created elsewhere. compile/missing-objects.ts
 * therefore compares clusters. An object also counts as provided if a controller makes it from a custom resource.
 *
 * For example, `web` imports the Secret `db` with `envFrom`. One cluster has that Secret, and another an ExternalSecret whose
 * target is `db`. Both provide it.
 */

import type { Field } from "../../kube/read/field.ts";
import type { CreatedSecrets } from "../../kube/read/products.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { nameIn, type RawManifest, textIn } from "./manifests.ts";

export interface NeededObject {
  readonly kind: string;
  /** It is "" for a cluster-scoped object. */
  readonly namespace: string;
  readonly name: string;
  /** Set if one entry of a ConfigMap or Secret is needed. */
  readonly key?: string;
}

/** Kubernetes, OpenShift and the meshes create these in every namespace. */
const AUTOMATIC: ReadonlySet<string> = new Set([
  "ServiceAccount default",
  "ConfigMap kube-root-ca.crt",
  "ConfigMap openshift-service-ca.crt",
  ...KNOWN_PRODUCTS.meshes.all.flatMap(({ namespaceObjects = [] }) => namespaceObjects),
]);

/** The names of the Secrets that a controller creates for a resource, by its kind. They follow each project's API reference. */
const CREATED_SECRETS: Readonly<Record<string, CreatedSecrets>> = {
  ...KNOWN_PRODUCTS.createdSecrets,
  ExternalSecret: (resource, name) => [textIn(resource, "spec", "target", "name") || name],
  ClusterExternalSecret: (resource, name) => [
    textIn(resource, "spec", "externalSecretSpec", "target", "name") ||
      textIn(resource, "spec", "externalSecretName") ||
      name,
  ],
  SealedSecret: (_, name) => [name],
  OnePasswordItem: (_, name) => [name],
  Certificate: (resource) => [textIn(resource, "spec", "secretName")],
  SopsSecret: (resource) => itemsAt(resource, "spec", "secretTemplates").map((item) => textIn(item, "name")),
  SecretProviderClass: (resource) =>
    itemsAt(resource, "spec", "secretObjects").map((item) => textIn(item, "secretName")),
  // cert-manager's ingress-shim
  Ingress: (resource) =>
    ISSUER_ANNOTATIONS.some((key) => resource.in("metadata", "annotations", key).present)
      ? tlsSecretsOf(resource)
      : [],
};

const ISSUER_ANNOTATIONS = [
  "cert-manager.io/issuer",
  "cert-manager.io/cluster-issuer",
  "kubernetes.io/tls-acme",
];

const CLUSTER_SCOPED: readonly string[] = ["RuntimeClass", "ClusterSecretStore", "ClusterIssuer"];

/** Stands for every namespace. */
const ANY = "*";

/** The objects that the manifests of one cluster have or lead to. */
export class ProvidedObjects {
  readonly #written = new Map<string, Field>();
  /** The resource from which a controller creates each object. */
  readonly #created = new Map<string, RawManifest>();

  constructor(manifests: readonly RawManifest[]) {
    for (const manifest of manifests) {
      const { kind, field } = manifest;
      const [namespace, name] = [namespaceIn(field), nameIn(field)];
      this.#written.set(idOf(scoped({ kind, name }, namespace)), field);
      const scope = kind === "ClusterExternalSecret" ? ANY : namespace;
      for (const secret of Object.hasOwn(CREATED_SECRETS, kind)
        ? (CREATED_SECRETS[kind]?.(field, name) ?? [])
        : [])
        this.#created.set(idOf({ kind: "Secret", namespace: scope, name: secret }), manifest);
      // trust-manager writes a Bundle into the namespaces, under its own name.
      for (const target of kind === "Bundle" ? ["ConfigMap", "Secret"] : [])
        this.#created.set(idOf({ kind: target, namespace: ANY, name }), manifest);
    }
  }

  has(object: NeededObject): boolean {
    const [written, creator] = [this.manifestOf(object), this.#creatorOf(object)];
    const { key } = object;
    const keyLists = [
      written && keysAt(written, "data", "stringData", "binaryData"),
      creator && createdKeys(creator),
    ];
    // The entries of an object without any were removed from the copy, or are filled in later.
    return keyLists.some(
      (keys) => keys !== undefined && (key === undefined || keys.length === 0 || keys.includes(key)),
    );
  }

  manifestOf(object: NeededObject): Field | undefined {
    return this.#written.get(idOf(object));
  }

  #creatorOf(object: NeededObject): RawManifest | undefined {
    return this.#created.get(idOf(object)) ?? this.#created.get(idOf({ ...object, namespace: ANY }));
  }

  /** Whether these manifests have the resource that owns the object in `other`, as a snapshot of that cluster shows. */
  hasOwnerOf(object: NeededObject, other: ProvidedObjects): boolean {
    const manifest = other.#written.get(idOf(object));
    return (manifest ? itemsAt(manifest, "metadata", "ownerReferences") : []).some((owner) =>
      this.has({ kind: textIn(owner, "kind"), namespace: object.namespace, name: textIn(owner, "name") }),
    );
  }

  /** Returns what the pods of a workload need, apart from the references that are `optional`, or the certificates of an Ingress. */
  neededBy(kind: string, namespace: string, name: string): NeededObject[] {
    const manifest = this.manifestOf({ kind, namespace, name });
    if (manifest === undefined) return [];
    const references =
      kind === "Ingress"
        ? tlsSecretsOf(manifest).map((secret) => ({ kind: "Secret", name: secret }))
        : this.#referencesOfPods(kind, namespace, manifest);
    const sources = references.flatMap((reference) => {
      const object = scoped(reference, namespace);
      const creator = this.manifestOf(object) === undefined ? this.#creatorOf(object) : undefined;
      return creator === undefined ? [] : sourcesOf(creator);
    });
    return [...references, ...sources]
      .map((reference) => scoped(reference, namespace))
      .filter((object) => object.name !== "" && !AUTOMATIC.has(`${object.kind} ${object.name}`));
  }

  #referencesOfPods(kind: string, namespace: string, manifest: Field): ObjectReference[] {
    const spec = (kind === "CronJob" ? manifest.in("spec", "jobTemplate") : manifest).in(
      "spec",
      "template",
      "spec",
    );
    const account = textIn(spec, "serviceAccountName") || textIn(spec, "serviceAccount") || "default";
    const accountManifest = this.#written.get(idOf({ kind: "ServiceAccount", namespace, name: account }));
    // A pod gets the pull secrets of its ServiceAccount only if it lists none (plugin/pkg/admission/serviceaccount).
    const pullSecrets = itemsAt(
      spec.at("imagePullSecrets").present ? spec : (accountManifest ?? spec),
      "imagePullSecrets",
    );
    return [
      { kind: "ServiceAccount", name: account },
      ...pullSecrets.flatMap((reference) => referenced("Secret", reference)),
      ...[...itemsAt(spec, "initContainers"), ...itemsAt(spec, "containers")].flatMap(ofContainer),
      ...itemsAt(spec, "volumes").flatMap(ofVolume),
      { kind: "RuntimeClass", name: textIn(spec, "runtimeClassName") },
    ];
  }
}

type ObjectReference = Omit<NeededObject, "namespace">;

function ofContainer(container: Field): ObjectReference[] {
  return [
    ...itemsAt(container, "envFrom").flatMap((source) => [
      ...referenced("ConfigMap", source.at("configMapRef")),
      ...referenced("Secret", source.at("secretRef")),
    ]),
    ...itemsAt(container, "env").flatMap((variable) => [
      ...referenced("ConfigMap", variable.in("valueFrom", "configMapKeyRef")),
      ...referenced("Secret", variable.in("valueFrom", "secretKeyRef")),
    ]),
  ];
}

/** A missing PersistentVolumeClaim is not listed, because the scheduler's model keeps its pods Pending. */
function ofVolume(volume: Field): ObjectReference[] {
  return [
    ...[volume, ...itemsAt(volume, "projected", "sources")].flatMap((source) => [
      ...referenced("ConfigMap", source.at("configMap")),
      ...referenced("Secret", source.at("secret")),
    ]),
    ...referenced("Secret", volume.in("csi", "nodePublishSecretRef")),
    { kind: "SecretProviderClass", name: textIn(volume, "csi", "volumeAttributes", "secretProviderClass") },
  ];
}

/** Returns the object that a reference names, followed by each of its entries that the reference selects. */
function referenced(kind: string, reference: Field): ObjectReference[] {
  if (!reference.present || reference.at("optional").value === true) return [];
  const name = textIn(reference, "name") || textIn(reference, "secretName");
  const keys = [reference, ...itemsAt(reference, "items")].map((item) => textIn(item, "key"));
  return [{ kind, name }, ...keys.filter((key) => key !== "").map((key) => ({ kind, name, key }))];
}

/** Returns the entries of the Secret that the resource leads to. The list is empty if the manifest does not show them all. */
function createdKeys({ kind, field }: RawManifest): string[] {
  const spec = field.at("spec");
  if (kind === "SealedSecret")
    return [...keysAt(spec, "encryptedData"), ...keysAt(spec.at("template"), "data")];
  const isOpen =
    itemsAt(spec, "dataFrom").length > 0 ||
    spec.in("target", "template").present ||
    textIn(spec, "target", "creationPolicy") === "Merge";
  return kind !== "ExternalSecret" || isOpen
    ? []
    : itemsAt(spec, "data").map((item) => textIn(item, "secretKey"));
}

/** Returns the store or the issuer without which the resource yields no Secret. */
function sourcesOf({ kind, field }: RawManifest): ObjectReference[] {
  const named = (key: string, defaultKind: string): ObjectReference[] => [
    { kind: textIn(field, "spec", key, "kind") || defaultKind, name: textIn(field, "spec", key, "name") },
  ];
  if (kind === "ExternalSecret") return named("secretStoreRef", "SecretStore");
  return kind === "Certificate" ? named("issuerRef", "Issuer") : [];
}

function tlsSecretsOf(ingress: Field): string[] {
  return itemsAt(ingress, "spec", "tls").map((item) => textIn(item, "secretName"));
}

function keysAt(field: Field, ...maps: string[]): string[] {
  return maps.flatMap((map) => Object.keys(field.at(map).value ?? {}));
}

function scoped(reference: ObjectReference, namespace: string): NeededObject {
  return { ...reference, namespace: CLUSTER_SCOPED.includes(reference.kind) ? "" : namespace };
}

export function idOf({ kind, namespace, name }: NeededObject): string {
  return `${kind}/${namespace}/${name}`;
}

function namespaceIn(manifest: Field): string {
  return textIn(manifest, "metadata", "namespace") || "default";
}

/** The manifest's own reader reports a value that is no list. */
function itemsAt(field: Field, ...keys: string[]): Field[] {
  const list = field.in(...keys);
  return Array.isArray(list.value) ? list.list() : [];
}

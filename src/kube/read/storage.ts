/** Storage that a cluster has and a team's manifests seldom bring: classes for the claims among the objects, and claims. */
import type { ClaimSpec, KubernetesObject } from "../api/objects.js";
import { podSpecOf } from "../rules/workload-kinds.js";

/** Who claims, and what of the cluster's storage is not among the objects. */
export interface MissingStorage {
  /** `kind namespace/name` of the first that claims. */
  readonly by: string;
  readonly missing:
    | { readonly kind: "defaultClass" }
    | { readonly kind: "class"; readonly name: string }
    | { readonly kind: "claim"; readonly namespace: string; readonly name: string };
}

/** Each missing thing once, in the order of the objects that ask for it. */
export function missingStorage(objects: readonly KubernetesObject[]): MissingStorage[] {
  const classes = new Set<string>();
  const claims = new Set<string>();
  let hasDefault = false;
  for (const object of objects) {
    if (object.kind === "StorageClass") {
      classes.add(object.metadata.name);
      hasDefault ||= object.isDefault;
      // A volume of that class can be bound without the class itself.
    } else if (object.kind === "PersistentVolume") classes.add(object.storageClassName);
    else if (object.kind === "PersistentVolumeClaim") {
      claims.add(`${object.metadata.namespace}/${object.metadata.name}`);
    }
  }
  const found = new Map<string, MissingStorage>();
  const ask = (by: string, { storageClassName, volumeName }: ClaimSpec): void => {
    if (volumeName !== undefined || storageClassName === "") return;
    if (storageClassName === undefined) {
      if (!hasDefault) add("default", { by, missing: { kind: "defaultClass" } });
    } else if (!classes.has(storageClassName)) {
      add(`class/${storageClassName}`, { by, missing: { kind: "class", name: storageClassName } });
    }
  };
  const add = (key: string, one: MissingStorage): void => {
    if (!found.has(key)) found.set(key, one);
  };
  for (const object of objects) {
    const { namespace, name } = object.metadata;
    const by = `${object.kind} ${namespace}/${name}`;
    if (object.kind === "PersistentVolumeClaim" && object.phase !== "Bound") ask(by, object.spec);
    const spec = podSpecOf(object);
    for (const { claimName, ephemeral, volumeClaimTemplate } of spec?.volumes ?? []) {
      const template = ephemeral ?? volumeClaimTemplate;
      if (template !== undefined) ask(by, template.spec);
      if (claimName === undefined || claims.has(`${namespace}/${claimName}`)) continue;
      add(`claim/${namespace}/${claimName}`, { by, missing: { kind: "claim", namespace, name: claimName } });
    }
  }
  return [...found.values()];
}

/** Name of the class that is made where claims name none. */
const DEFAULT_CLASS = "standard";

/** What is missing as manifests: classes that make a volume wherever a pod goes, and claims that any node may mount. */
export function assumedStorage(objects: readonly KubernetesObject[]): Readonly<Record<string, unknown>>[] {
  const missing = missingStorage(objects).map((one) => one.missing);
  const claims = missing.flatMap((one) => (one.kind === "claim" ? [one] : []));
  const classes = new Set(missing.flatMap((one) => (one.kind === "class" ? [one.name] : [])));
  const hasDefault = objects.some((object) => object.kind === "StorageClass" && object.isDefault);
  const makesDefault = !hasDefault && missing.some(({ kind }) => kind !== "class");
  if (makesDefault) classes.add(DEFAULT_CLASS);
  const isDefault = { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
  return [
    ...[...classes].map((name) => ({
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name, ...(makesDefault && name === DEFAULT_CLASS ? isDefault : {}) },
      provisioner: "example.com/disk",
      volumeBindingMode: "WaitForFirstConsumer",
    })),
    ...claims.map(({ namespace, name }) => ({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { namespace, name },
      spec: { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } },
    })),
  ];
}

/** For whom it matters and what comes of it, as one clause. */
export function describeMissing({ by, missing }: MissingStorage): string {
  const what =
    missing.kind === "defaultClass"
      ? "claims storage without naming a class, and there is no default StorageClass"
      : missing.kind === "class"
        ? `claims storage of the class "${missing.name}", and there is no such StorageClass`
        : `uses the claim "${missing.name}", and there is no such PersistentVolumeClaim`;
  return `${by} ${what}: its pods wait for ever`;
}

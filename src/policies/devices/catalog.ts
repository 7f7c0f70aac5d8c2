/** The device objects of a cluster, indexed for the scheduler. Nothing here changes as pods come and go. */
import {
  type DeviceClaimSpec,
  type DeviceClass,
  describesDevices,
  extendedResourcesOf,
  type ResourceClaim,
  type ResourceClaimTemplate,
} from "../../kube/api/devices.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { DeviceSelectors } from "../../kube/devices/selectors.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { DevicePools } from "./pools.ts";

/** One claim of a pod. */
export interface PodClaim {
  /** `namespace/name`. A claim that is made from a template is named `<pod>-<entry>`, without a random suffix. */
  readonly name: string;
  readonly spec: DeviceClaimSpec;
  /** True if the claim is an object of the cluster, which other pods may use too. */
  readonly isObject: boolean;
}

export class DeviceCatalog {
  readonly pools: DevicePools;
  readonly selectors = new DeviceSelectors();
  readonly classes = new Map<string, DeviceClass>();
  /** By `namespace/name`. */
  readonly claims = new Map<string, ResourceClaim>();
  readonly #templates = new Map<string, ResourceClaimTemplate>();
  /** The names of the claims that were made for a snapshot's pods, by the pod's `namespace/name` and the entry. */
  readonly #generated = new Map<string, Readonly<Record<string, string>>>();
  readonly #classByResource = new Map<string, DeviceClass>();

  private constructor(objects: readonly KubernetesObject[]) {
    this.pools = new DevicePools(objects.filter((object) => object.kind === "ResourceSlice"));
    for (const object of objects) {
      const key = `${object.metadata.namespace}/${object.metadata.name}`;
      if (object.kind === "DeviceClass") this.#addClass(object);
      else if (object.kind === "ResourceClaim") this.claims.set(key, object);
      else if (object.kind === "ResourceClaimTemplate") this.#templates.set(key, object);
      else if (object.kind === "Pod" && object.status.generatedClaims !== undefined)
        this.#generated.set(key, object.status.generatedClaims);
    }
  }

  /** Returns undefined if there is no DeviceClass or ResourceSlice, in which case the pods' claims are not checked. */
  static of(objects: readonly KubernetesObject[]): DeviceCatalog | undefined {
    return objects.some(describesDevices) ? new DeviceCatalog(objects) : undefined;
  }

  /** Returns the name of the DeviceClass that provides an extended resource, if there is one. */
  classProviding(resource: string): string | undefined {
    return this.#classByResource.get(resource)?.metadata.name;
  }

  /** Returns the claims in the pod's spec. `missing` says why the first claim that is left out cannot be used. */
  claimsOf({ name: pod, shape }: PodInfo): {
    readonly claims: PodClaim[];
    readonly missing: string | undefined;
  } {
    const { namespace, resourceClaims } = shape;
    const claims: PodClaim[] = [];
    let missing: string | undefined;
    for (const { name: entry, source, sourceName } of resourceClaims) {
      const key = `${namespace}/${sourceName}`;
      const object =
        source === "ResourceClaim" ? this.claims.get(key) : this.generatedClaim(namespace, pod, entry);
      const template = source === "ResourceClaim" ? undefined : this.#templates.get(key);
      if (object !== undefined) {
        const name = `${namespace}/${object.metadata.name}`;
        claims.push({ name, spec: object.spec, isObject: true });
        if (object.metadata.deletionTimestamp !== undefined)
          missing ??= `ResourceClaim ${name} is being deleted`;
      } else if (template === undefined) missing ??= `${source} ${key} does not exist`;
      else claims.push({ name: `${namespace}/${pod}-${entry}`, spec: template.spec, isObject: false });
    }
    return { claims, missing };
  }

  /** Returns the claim that a snapshot has for an entry of the pod. The entry "" stands for its extended resources. */
  generatedClaim(namespace: string, pod: string, entry: string): ResourceClaim | undefined {
    const name = this.#generated.get(`${namespace}/${pod}`)?.[entry];
    return name === undefined ? undefined : this.claims.get(`${namespace}/${name}`);
  }

  /** Of several classes with the same extended resource, the newest provides it, and then the first by name. */
  #addClass(added: DeviceClass): void {
    const { name, creationTimestamp: created = "" } = added.metadata;
    this.classes.set(name, added);
    for (const resource of extendedResourcesOf(added)) {
      const other = this.#classByResource.get(resource)?.metadata;
      const otherCreated = other?.creationTimestamp ?? "";
      if (other === undefined || created > otherCreated || (created === otherCreated && name < other.name))
        this.#classByResource.set(resource, added);
    }
  }
}

import { assert } from "../../base/assert.ts";
import { CPU, EPHEMERAL_STORAGE, MEMORY, type ResourceIds } from "./resource-ids.ts";

/**
 * Maps resource names to consecutive integer ids. cpu, memory and ephemeral-storage come first, and the
 * others follow in order of first use.
 */
export class ResourceTable implements ResourceIds {
  readonly #names: string[] = [];
  readonly #ids = new Map<string, number>();

  constructor() {
    assert(this.intern("cpu") === CPU, "cpu is resource 0");
    assert(this.intern("memory") === MEMORY, "memory is resource 1");
    assert(this.intern("ephemeral-storage") === EPHEMERAL_STORAGE, "ephemeral-storage is resource 2");
  }

  get count(): number {
    return this.#names.length;
  }

  nameOf(resource: number): string {
    const name = this.#names[resource];
    assert(name !== undefined, `no resource has id ${resource}`);
    return name;
  }

  idOf(name: string): number {
    return this.#ids.get(name) ?? -1;
  }

  /** Returns the id of the name, and assigns one on first use. */
  intern(name: string): number {
    const existing = this.#ids.get(name);
    if (existing !== undefined) return existing;
    const id = this.#names.length;
    this.#names.push(name);
    this.#ids.set(name, id);
    return id;
  }
}

/**
 * Returns true for a resource that Kubernetes itself defines: its name has no domain or contains
 * `kubernetes.io/`.
 */
function isNative(name: string): boolean {
  return !name.includes("/") || name.includes("kubernetes.io/");
}

/** Returns true for an extended resource, such as `nvidia.com/gpu` (v1helper.IsExtendedResourceName). */
export function isExtendedResource(name: string): boolean {
  return !isNative(name) && !name.startsWith("requests.");
}

/**
 * Returns true for the resources that the scheduler counts besides cpu, memory and ephemeral-storage:
 * extended resources, hugepages, attachable volumes and prefixed native resources
 * (schedutil.IsScalarResourceName).
 */
function isScalarResource(name: string): boolean {
  return (
    isExtendedResource(name) ||
    name.startsWith("hugepages-") ||
    name.startsWith("attachable-volumes-") ||
    name.includes("kubernetes.io/")
  );
}

/** Returns true if the scheduler counts this resource. `pods` is counted separately. */
export function isCountedResource(name: string): boolean {
  return name === "cpu" || name === "memory" || name === "ephemeral-storage" || isScalarResource(name);
}

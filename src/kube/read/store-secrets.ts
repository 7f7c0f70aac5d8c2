/** How a product says which Secrets are for the clients of its stores. scenario/evidence/store-secrets.ts infers calls from them. */

import type { Field } from "./field.ts";

/** The Secrets that one kind of resource creates or names. */
export interface StoreSecrets {
  readonly group: string;
  readonly kind: string;
  /** The resource has not been validated, so this reads it only with `textsAt`. Of two that fit, the first counts. */
  secretsOf(resource: Field, name: string): StoreSecret[];
}

/** A Secret in the namespace of the resource, which only a client of the store has a reason to read. */
export interface StoreSecret {
  readonly name: string | RegExp;
  /** Set if the Secret can have entries for other purposes: those that lead to this Service. */
  readonly keys?: RegExp | undefined;
  /** The Services at which clients reach the store. The first that exists counts. */
  readonly services: readonly string[];
  /** That of the Services, if it is not the resource's. */
  readonly namespace?: string | undefined;
  /**
   * What its name ends in or starts with, whatever the resource is called. A chart names the resource after its release, which
   * a repository often does not record. It is set only if the Secrets of no other product have such names.
   */
  readonly nameInAnyRelease?: RegExp;
}

/** Returns the texts at a path that can pass through lists, such as `spec.users.name`. */
export function textsAt(field: Field, path: string): string[] {
  return fieldsAt(field, path).flatMap(({ value }) =>
    typeof value === "string" && value !== "" ? value : [],
  );
}

export function fieldsAt(field: Field, path: string): Field[] {
  const itemsOf = (member: Field): Field[] => (Array.isArray(member.value) ? member.list() : [member]);
  return path
    .split(".")
    .reduce((fields, key) => fields.flatMap((parent) => itemsOf(parent.at(key))), [field]);
}

export function secretsNamed(names: readonly string[], ...services: string[]): StoreSecret[] {
  return names.map((name) => ({ name, services }));
}

/** Returns the Secrets that the references at this path select. Each has a `name`, and perhaps a `key`. */
export function secretsSelectedAt(resource: Field, path: string, ...services: string[]): StoreSecret[] {
  return fieldsAt(resource, path).flatMap((reference) => {
    const [key] = textsAt(reference, "key");
    const keys = key === undefined ? undefined : new RegExp(`^${RegExp.escape(key)}$`);
    return textsAt(reference, "name").map((name) => ({ name, keys, services }));
  });
}

/**
 * Replaces custom resources with the objects that their operators would create.
 *
 * A snapshot already has those objects. A resource whose pods or workloads exist therefore adds no workload. It
 * only passes its serving rule on to the existing ones, and adds the Services and budgets that are missing.
 */

import { isMapping } from "../../../base/units/plain-data.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import { compileMatchLabels } from "../../api/selectors.ts";
import {
  ANNOTATION_APPLICATION,
  ANNOTATION_OPERATOR,
  ANNOTATION_REPLICAS_FIELD,
} from "../../api/well-known.ts";
import { controllerOf } from "../../rules/snapshot/controllers.ts";
import { isWorkload, workloadKindOf } from "../../rules/workload-kinds.ts";
import { groupOf } from "../api-groups.ts";
import { DNS_LABEL, expectFormat } from "../api-rules/names.ts";
import { type Field, formatPath } from "../field.ts";
import { readMetadata } from "../kinds/metadata.ts";
import type { KnownProducts } from "../products.ts";
import { readOrLeaveOut } from "../unreadable.ts";
import { type Manifest, type Mapping, patched } from "./manifest.ts";
import { type CustomResource, type ExpansionContext, type Operator, operatorId } from "./operator.ts";

/** An object and the field that it was read from. */
export interface ReadObject {
  object: KubernetesObject;
  readonly field: Field;
}

/** What the expansion needs from the manifest reader. */
export interface ObjectStore extends Pick<ExpansionContext, "readsCopies" | "readsStandbys"> {
  all(): Iterable<ReadObject>;
  find(kind: string, namespace: string, name: string): ReadObject | undefined;
  /** Reads a manifest, which replaces any object of the same name. Returns false if it is invalid. */
  put(manifest: Field, kind: string, isValidated: boolean): boolean;
  warn(field: Field, message: string): void;
}

export class CustomResources {
  /** The manifests that operators read, by kind and then by `namespace/name`. The last definition wins. */
  readonly #manifests = new Map<string, Map<string, Field>>();
  readonly #products: KnownProducts;

  constructor(products: KnownProducts) {
    this.#products = products;
  }

  /** Returns true if the object is a custom resource that an operator reads. */
  add(object: Field, kind: string): boolean {
    const group = groupOf(object.at("apiVersion").value);
    const isRead = this.#products.isReadByOperator(group, kind);
    if (!isRead && (kind !== "ConfigMap" || group !== "")) return false;
    const name = object.in("metadata", "name").value ?? object.line();
    const ofKind = this.#manifests.get(kind) ?? new Map();
    this.#manifests.set(kind, ofKind.set(`${namespaceOf(object)}/${name}`, object));
    return isRead;
  }

  expand(store: ObjectStore): void {
    const { operators } = this.#products;
    if (operators.some(({ kind }) => this.#manifests.has(kind))) {
      const given = Map.groupBy([...store.all()], ({ object }) => object.metadata.namespace);
      for (const operator of operators) {
        for (const field of this.#all(operator.kind).filter(
          (resource) => groupOf(resource.at("apiVersion").value) === operator.group,
        ))
          this.#expand(operator, field, given.get(namespaceOf(field)) ?? [], store);
      }
    }
    for (const operator of operators) this.#warnOfStrayParts(operator, store);
  }

  #warnOfStrayParts({ kind: whole, parts }: Operator, store: ObjectStore): void {
    if (parts === undefined) return;
    for (const [kind, effect] of Object.entries(parts.effects)) {
      for (const part of this.#all(kind)) {
        const name = part.in("metadata", "labels", parts.label).value;
        if (this.#manifests.get(whole)?.has(`${namespaceOf(part)}/${name}`) === true) continue;
        store.warn(part.at("kind"), `a ${kind} without its ${whole} is not simulated: ${effect}`);
      }
    }
  }

  #all(kind: string): Field[] {
    return [...(this.#manifests.get(kind)?.values() ?? [])];
  }

  #expand(operator: Operator, field: Field, neighbours: readonly ReadObject[], store: ObjectStore): void {
    const { name = "", namespace = "" } =
      readOrLeaveOut(field, operator.kind, (own) => {
        expectFormat(own.in("metadata", "namespace"), DNS_LABEL);
        return readMetadata(own, "namespaced");
      }) ?? {};
    if (name === "") return;
    field.at("spec").checkMapping();
    const annotation = field.in("metadata", "annotations", ANNOTATION_APPLICATION);
    const ownRuleFor = (manifest: Manifest): Field | undefined =>
      annotation.present && takesUsersRule(manifest, operator) ? annotation : undefined;
    const resource = { name, namespace, metadata: field.at("metadata"), spec: field.at("spec") };
    const patches: (() => void)[] = [];
    const context = this.#context(resource, neighbours, store, patches);
    const manifests = readOrLeaveOut(field, operator.kind, (own) =>
      operator
        .expand({ ...resource, metadata: own.at("metadata"), spec: own.at("spec") }, context)
        .map((manifest) => ({
          manifest,
          derived: field.derive(withMetadata(manifest, operator, field, ownRuleFor(manifest))),
        })),
    );
    if (manifests === undefined) return;
    if (annotation.present && manifests.some(({ manifest }) => !takesUsersRule(manifest, operator)))
      store.warn(
        annotation,
        `${ANNOTATION_APPLICATION} has no effect on this ${operator.kind}: give a rule for its workload in spec.applications.rules`,
      );
    const counterparts = manifests.map(({ manifest, derived }) =>
      counterpartsOf(manifest, derived, neighbours),
    );
    const isOwned = ({ object }: ReadObject): boolean => {
      const owner = controllerOf(object.metadata);
      const isPart = object.kind === "Pod" || isWorkload(object);
      return isPart && owner?.kind === operator.kind && owner.name === name;
    };
    const isRunning = counterparts.some(({ length }) => length > 0) || neighbours.some(isOwned);
    if (!isRunning) for (const apply of patches) apply();
    for (const [index, { manifest, derived }] of manifests.entries()) {
      const { kind, metadata } = manifest;
      const makesPods = workloadKindOf(kind) !== undefined;
      if (makesPods && isRunning) {
        const ownRule = ownRuleFor(manifest);
        // The pods of a Rollout belong to its ReplicaSets, whose annotations count if they are in the snapshot.
        const owned = ownRule === undefined ? [] : neighbours.filter(isOwned);
        passOnRule(ownRule ?? profileRuleOf(manifest), [...(counterparts[index] ?? []), ...owned], store);
      } else if (store.find(kind, namespace, metadata.name) === undefined) {
        if (!store.put(derived, kind, operator.hasFullTemplates === true)) return;
      } else if (makesPods)
        context.warn(
          field.at("kind"),
          `${operator.kind} ${name}`,
          `another ${kind} is already named ${metadata.name}`,
        );
    }
  }

  #context(
    { namespace, spec }: CustomResource,
    neighbours: readonly ReadObject[],
    store: ObjectStore,
    patches: (() => void)[],
  ): ExpansionContext {
    return {
      readsCopies: store.readsCopies,
      readsStandbys: store.readsStandbys,
      all: (kind, scope) => [
        ...this.#all(kind).filter((field) => scope === "cluster" || namespaceOf(field) === namespace),
        ...neighbours.flatMap(({ object, field }) => (object.kind === kind ? [field] : [])),
      ],
      find: (kind, name) => store.find(kind, namespace, name)?.field,
      patch: (kind, name, patch) =>
        patches.push(() => applyPatch(store.find(kind, namespace, name), patch, store)),
      warn: (field, what, effect) => store.warn(spec.derive(field), `${what} is not simulated: ${effect}`),
    };
  }
}

export function namespaceOf(manifest: Field): string {
  return String(manifest.in("metadata", "namespace").value || "default");
}

/**
 * A resource with a whole pod template runs the user's application, which its operator does not know. A rule that the
 * resource implies stays, such as that a group of a LeaderWorkerSet needs all its pods. A Job has no rule.
 */
function takesUsersRule({ kind, metadata }: Manifest, { hasFullTemplates }: Operator): boolean {
  const hasRule = metadata.annotations?.[ANNOTATION_APPLICATION] !== undefined;
  return hasFullTemplates === true && kind !== "Job" && !hasRule;
}

function withMetadata(manifest: Manifest, operator: Operator, resource: Field, rule?: Field): unknown {
  const namespace = namespaceOf(resource);
  if (workloadKindOf(manifest.kind) === undefined)
    return patched(manifest, { metadata: { namespace, annotations: undefined } });
  const replicasField = replicasFieldOf(manifest, operator, resource);
  const annotations = {
    [ANNOTATION_OPERATOR]: operatorId(operator),
    ...(replicasField && { [ANNOTATION_REPLICAS_FIELD]: replicasField }),
    ...(rule && { [ANNOTATION_APPLICATION]: rule }),
  };
  return patched(manifest, { metadata: { namespace, annotations } });
}

/** A resource with a whole pod template is scaled and spread like a Deployment, so the usual advice fits it. */
function replicasFieldOf({ metadata }: Manifest, operator: Operator, resource: Field): string | undefined {
  if (operator.hasFullTemplates || !isMapping(resource.value)) return undefined;
  const name = String(resource.in("metadata", "name").value);
  const path = operator.paths?.(metadata.name, name, resource.value).replicas;
  return path && `${formatPath(path)} of ${operator.kind} ${namespaceOf(resource)}/${name}`;
}

/**
 * Returns the existing objects that a workload manifest stands for. They have its labels, and are, in order of
 * preference: the workload of its name, the pods of a controller of its name, other StatefulSets, other pods.
 */
function counterpartsOf(
  { kind, metadata }: Manifest,
  derived: Field,
  neighbours: readonly ReadObject[],
): ReadObject[] {
  if (workloadKindOf(kind) === undefined) return [];
  const selector = derived.in("spec", "selector", "matchLabels").value ?? {};
  const selects = compileMatchLabels(selector as Record<string, string>);
  const named = neighbours.filter(
    ({ object }) =>
      object.kind === kind &&
      object.metadata.name === metadata.name &&
      isWorkload(object) &&
      selects(object.template.labels),
  );
  if (named.length > 0 || Object.keys(selector).length === 0) return named;
  const controlled = neighbours.filter(({ object }) => controllerOf(object.metadata) !== undefined);
  const pods = controlled.filter(({ object }) => object.kind === "Pod" && selects(object.metadata.labels));
  const choices = [
    pods.filter(({ object }) => controllerOf(object.metadata)?.name === metadata.name),
    controlled.filter(({ object }) => object.kind === "StatefulSet" && selects(object.template.labels)),
    pods,
  ];
  return choices.find(({ length }) => length > 0) ?? [];
}

/** A rule without a profile depends on how the workloads are divided, which differs in a real cluster. */
function profileRuleOf({ metadata }: Manifest): string | undefined {
  const rule = metadata.annotations?.[ANNOTATION_APPLICATION];
  return rule?.includes('"profile"') ? rule : undefined;
}

/** The stand-in for a missing controller takes the annotation from its pods. A user's own annotation stays. */
function passOnRule(
  rule: Field | string | undefined,
  counterparts: readonly ReadObject[],
  store: ObjectStore,
): void {
  if (rule === undefined) return;
  for (const { object } of counterparts) {
    const existing = store.find(object.kind, object.metadata.namespace, object.metadata.name);
    if (existing?.object.metadata.annotations[ANNOTATION_APPLICATION] !== undefined) continue;
    applyPatch(existing, { metadata: { annotations: { [ANNOTATION_APPLICATION]: rule } } }, store);
  }
}

function applyPatch(existing: ReadObject | undefined, patch: Mapping, store: ObjectStore): void {
  if (existing !== undefined)
    store.put(existing.field.derive(patched(existing.field, patch)), existing.object.kind, false);
}

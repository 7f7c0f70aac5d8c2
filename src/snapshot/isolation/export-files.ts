/**
 * Renders a scenario's isolation rules as Kubernetes files: either a kustomize component with patches, or the
 * original manifests with the fields added.
 */

import { parseSubject } from "../../base/metrics/subject.ts";
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import { formatQuantity } from "../../base/units/quantity.ts";
import { taintOf } from "../../cluster/isolation/rules/fields.ts";
import { applyChanges, changesOf, type SpecChange } from "../../cluster/isolation/rules/manifests.ts";
import type { IsolationModel } from "../../cluster/isolation/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { apiVersionOf } from "../../kube/read/api-groups.ts";
import { componentYaml } from "../../kube/read/kustomize-component.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { LABEL_RACK } from "../../topology/topology.ts";

type JsonObject = Readonly<Record<string, unknown>>;

/** A manifest as its author wrote it, and the changes that the rules make to its pod or claim spec. */
interface PatchedManifest {
  readonly object: KubernetesObject;
  readonly raw: JsonObject;
  readonly changes: readonly SpecChange[];
}

export interface ExportInput {
  readonly isolation: IsolationModel;
  /** The objects after the rules have been applied. */
  readonly objects: readonly KubernetesObject[];
  /** The original manifest of each object, in the order of the files. */
  readonly raw: ReadonlyMap<KubernetesObject, JsonObject>;
  /**
   * The node label that names racks in the user's cluster. If it is set, it replaces Seatrial's own rack
   * label in the output.
   */
  readonly rackLabel?: string;
}

export class IsolationExport {
  readonly #input: ExportInput;
  readonly #manifests: readonly PatchedManifest[];

  constructor(input: ExportInput) {
    this.#input = input;
    const plain = new Map(
      (input.isolation.plain?.objects ?? []).map((object) => [subjectOf(object), object]),
    );
    const enforced = new Map(input.objects.map((object) => [subjectOf(object), object]));
    this.#manifests = [...input.raw].map(([object, raw]) => {
      const key = subjectOf(object);
      return { object, raw, changes: changesTo(plain.get(key), enforced.get(key)) };
    });
  }

  /**
   * Returns the kustomization.yaml of a kustomize component that patches the manifests. If the argument is
   * given, the component also includes that file, which must hold the output of {@link resources}.
   */
  component(...resources: string[]): string {
    const patches = this.#manifests
      .filter(({ changes }) => changes.length > 0)
      .map(({ object, raw, changes }) => {
        const apiVersion = String(raw.apiVersion ?? apiVersionOf(object.kind));
        const [version = "", group] = apiVersion.split("/").reverse();
        const { name, namespace } = object.metadata;
        const target = {
          ...(group === undefined ? {} : { group }),
          version,
          kind: object.kind,
          name,
          namespace,
        };
        return {
          target,
          patch: writeYaml(this.#withRackLabel(patchOperations(object, raw, changes))).trimEnd(),
        };
      });
    return componentYaml(resources, patches);
  }

  /**
   * Returns the PriorityClasses and ResourceQuotas that the rules add, as one YAML stream, or "" if there are
   * none.
   */
  resources(): string {
    const added = this.#input.objects.slice(this.#input.isolation.plain?.objects.length ?? 0);
    return added
      .flatMap((object) => {
        if (object.kind === "PriorityClass") {
          const { value, preemptionPolicy } = object;
          const metadata = { name: object.metadata.name };
          const apiVersion = apiVersionOf(object.kind);
          return [writeYaml({ apiVersion, kind: object.kind, metadata, value, preemptionPolicy })];
        }
        if (object.kind !== "ResourceQuota") return [];
        const { name, namespace } = object.metadata;
        const hard = Object.entries(object.hard).map(([key, amount]) => [key, formatQuantity(amount)]);
        const head = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name, namespace } };
        return [writeYaml({ ...head, spec: { hard: Object.fromEntries(hard) } })];
      })
      .join("---\n");
  }

  /** Returns every manifest with the rules applied, followed by the objects that the rules add. */
  manifests(): string {
    const resources = this.resources();
    const manifests = this.#manifests
      .map(({ object, raw, changes }) => {
        const identity = { apiVersion: raw.apiVersion ?? apiVersionOf(object.kind), kind: object.kind };
        const whole =
          changes.length === 0 ? raw : withSpec(object, raw, (spec) => applyChanges(spec, changes));
        return writeYaml(this.#withRackLabel({ ...identity, ...whole }));
      })
      .join("---\n");
    return resources === "" ? manifests : `${manifests}---\n${resources}`;
  }

  /** Returns kubectl commands that taint exclusive nodes and set the Pod Security level of namespaces. */
  commands(): string[] {
    return this.#input.isolation.rules.flatMap((rule) => {
      if (rule.demand.kind === "security" && rule.level === "required") {
        const { least } = rule.demand;
        const namespaces = new Set(rule.of.map((key) => parseSubject(key).namespace ?? ""));
        return [...namespaces].map(
          (name) => `kubectl label namespace ${name} pod-security.kubernetes.io/enforce=${least}`,
        );
      }
      if (rule.demand.kind !== "exclusive") return [];
      const selector = rule.demand.where
        .map(({ key, values }) => {
          const name = key === LABEL_RACK ? (this.#input.rackLabel ?? key) : key;
          return values.length === 1 ? `${name}=${values[0]}` : `${name} in (${values.join(", ")})`;
        })
        .join(",");
      const { key, effect } = taintOf(rule);
      return [`kubectl taint nodes -l '${selector}' ${key}:${effect}`];
    });
  }

  /** Replaces Seatrial's rack label with the user's throughout the data. */
  #withRackLabel(data: unknown): unknown {
    const { rackLabel } = this.#input;
    if (rackLabel === undefined) return data;
    if (data === LABEL_RACK) return rackLabel;
    if (Array.isArray(data)) return data.map((item) => this.#withRackLabel(item));
    if (typeof data !== "object" || data === null) return data;
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, this.#withRackLabel(value)]));
  }
}

function changesTo(
  plain: KubernetesObject | undefined,
  enforced: KubernetesObject | undefined,
): SpecChange[] {
  if (plain === undefined || enforced === undefined) return [];
  if (enforced.kind === "PersistentVolumeClaim" && plain !== enforced) {
    return [{ path: ["accessModes"], change: { value: enforced.spec.accessModes } }];
  }
  const [before, after] = [podSpecOf(plain), podSpecOf(enforced)];
  return before === undefined || after === undefined ? [] : changesOf(before, after);
}

/** The path of the pod or claim spec within a manifest. */
function specPath({ kind }: KubernetesObject): readonly string[] {
  if (kind === "Pod" || kind === "PersistentVolumeClaim") return ["spec"];
  if (kind === "CronJob") return ["spec", "jobTemplate", "spec", "template", "spec"];
  return ["spec", "template", "spec"];
}

/**
 * Converts the changes to JSON Patch operations (RFC 6902). Only `add` is needed, because it also replaces a
 * field that already exists.
 */
function patchOperations(
  object: KubernetesObject,
  raw: JsonObject,
  changes: readonly SpecChange[],
): object[] {
  const path = specPath(object);
  return changes.flatMap(({ path: subPath, change }) => {
    const at = `/${[...path, ...subPath].join("/")}`;
    if ("value" in change) return [{ op: "add", path: at, value: change.value }];
    if (!Array.isArray(valueAt(raw, [...path, ...subPath.slice(0, 1)])))
      return [{ op: "add", path: at, value: change.append }];
    return change.append.map((value) => ({ op: "add", path: `${at}/-`, value }));
  });
}

function withSpec(
  object: KubernetesObject,
  raw: JsonObject,
  change: (spec: JsonObject) => JsonObject,
): JsonObject {
  const within = (value: unknown, [step, ...rest]: readonly string[]): JsonObject => {
    const plain = isMapping(value) ? value : {};
    return step === undefined ? change(plain) : { ...plain, [step]: within(plain[step], rest) };
  };
  return within(raw, specPath(object));
}

/** Rules of a scenario as Kubernetes files: a kustomize component of patches, or the manifests with the fields in them. */

import { formatQuantity } from "../../base/units/quantity.js";
import { taintOf } from "../../cluster/isolation/rules/fields.js";
import { applyChanges, changesOf, type SpecChange } from "../../cluster/isolation/rules/manifests.js";
import type { IsolationModel } from "../../cluster/isolation/rules/model.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { apiVersionOf } from "../../kube/read/unmodelled.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.js";
import { LABEL_RACK } from "../../topology/topology.js";

type Plain = Readonly<Record<string, unknown>>;

/** A manifest as its author wrote it, and what the rules change in its pods. */
interface Touched {
  readonly object: KubernetesObject;
  readonly raw: Plain;
  readonly changes: readonly SpecChange[];
}

export interface ExportInput {
  readonly isolation: IsolationModel;
  /** With the rules in force. */
  readonly objects: readonly KubernetesObject[];
  /** What the author wrote, in order. */
  readonly raw: ReadonlyMap<KubernetesObject, Plain>;
  /** The node label that names racks, where it is another than Seatrial's. */
  readonly rackLabel?: string;
}

export class IsolationExport {
  readonly #input: ExportInput;
  readonly #all: readonly Touched[];

  constructor(input: ExportInput) {
    this.#input = input;
    const plain = new Map(
      (input.isolation.plain?.objects ?? []).map((object) => [subjectOf(object), object]),
    );
    const enforced = new Map(input.objects.map((object) => [subjectOf(object), object]));
    this.#all = [...input.raw].map(([object, raw]) => {
      const key = subjectOf(object);
      return { object, raw, changes: changesTo(plain.get(key), enforced.get(key)) };
    });
  }

  /** A component for the `components` of a kustomization; `resources`: a file with those, beside it. */
  component(resources?: string): string {
    const patches = this.#all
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
        return { target, patch: writeYaml(this.#named(operations(object, raw, changes))).trimEnd() };
      });
    const head = {
      apiVersion: "kustomize.config.k8s.io/v1alpha1",
      kind: "Component",
      ...(resources === undefined ? {} : { resources: [resources] }),
    };
    return writeYaml(patches.length === 0 ? head : { ...head, patches });
  }

  /** Objects that the rules need besides, as one YAML text; "" where there are none. */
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

  /** Every manifest, with the fields in those that rules concern, and what the rules need besides. */
  manifests(): string {
    const resources = this.resources();
    const manifests = this.#all
      .map(({ object, raw, changes }) => {
        const identity = { apiVersion: raw.apiVersion ?? apiVersionOf(object.kind), kind: object.kind };
        const whole =
          changes.length === 0 ? raw : withSpec(object, raw, (spec) => applyChanges(spec, changes));
        return writeYaml(this.#named({ ...identity, ...whole }));
      })
      .join("---\n");
    return resources === "" ? manifests : `${manifests}---\n${resources}`;
  }

  /** What stands in no manifest: taints of exclusive nodes, and the level that admission holds a namespace to. */
  commands(): string[] {
    return this.#input.isolation.rules.flatMap((rule) => {
      if (rule.demand.kind === "security" && rule.level === "required") {
        const { least } = rule.demand;
        const namespaces = new Set(rule.of.map((key) => key.split("/")[1] ?? ""));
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

  /** With the user's own label for racks. */
  #named(data: unknown): unknown {
    const { rackLabel } = this.#input;
    if (rackLabel === undefined) return data;
    if (data === LABEL_RACK) return rackLabel;
    if (Array.isArray(data)) return data.map((item) => this.#named(item));
    if (typeof data !== "object" || data === null) return data;
    return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, this.#named(value)]));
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

/** Where the pod's spec stands in a manifest. */
function pathOf({ kind }: KubernetesObject): readonly string[] {
  if (kind === "Pod" || kind === "PersistentVolumeClaim") return ["spec"];
  if (kind === "CronJob") return ["spec", "jobTemplate", "spec", "template", "spec"];
  return ["spec", "template", "spec"];
}

/** JSON patch (RFC 6902): `add` puts a member in the place of one that is there. */
function operations(object: KubernetesObject, raw: Plain, changes: readonly SpecChange[]): object[] {
  const path = pathOf(object);
  const spec = path.reduce<unknown>((value, step) => asPlain(value)[step], raw);
  return changes.flatMap(({ path: below, change }) => {
    const at = `/${[...path, ...below].join("/")}`;
    if ("value" in change) return [{ op: "add", path: at, value: change.value }];
    if (!Array.isArray(asPlain(spec)[below[0] ?? ""])) return [{ op: "add", path: at, value: change.append }];
    return change.append.map((value) => ({ op: "add", path: `${at}/-`, value }));
  });
}

function withSpec(object: KubernetesObject, raw: Plain, change: (spec: Plain) => Plain): Plain {
  const within = (value: unknown, [step, ...rest]: readonly string[]): Plain => {
    const plain = asPlain(value);
    return step === undefined ? change(plain) : { ...plain, [step]: within(plain[step], rest) };
  };
  return within(raw, pathOf(object));
}

function asPlain(value: unknown): Plain {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Plain) : {};
}

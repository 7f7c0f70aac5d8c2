/**
 * Collects what a workload's containers are told to do: commands, environment variables and mounted files. The
 * simulation's objects leave this out, because it may hold credentials. It is only searched while a scenario
 * is compiled, and must never be copied into a model, a message or a result.
 */

import { parseSubject } from "../../base/metrics/subject.ts";
import { isMapping } from "../../base/units/plain-data.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { ANNOTATION_OPERATOR } from "../api/well-known.ts";
import { isWorkload, subjectOf, workloadKindOf } from "../rules/workload-kinds.ts";
import { groupOf, isCustomGroup } from "./api-groups.ts";
import type { Field } from "./field.ts";
import type { KnownProducts } from "./products.ts";
import { reducedManifest } from "./reduce/reduce.ts";
import { type SourceReference, sourceReferencesOf } from "./source-references.ts";

type SourceKind = "ConfigMap" | "Secret";
/** The prefixes of the fields that refer to a source, such as `secretKeyRef`. */
const KEYS = { ConfigMap: "configMap", Secret: "secret" } as const;

/** A variable, argument or file that a container is given. */
export interface Setting {
  /** The name of the variable or the file, or "args". Unlike the text, it may be shown. */
  readonly name: string;
  readonly text: string;
  readonly field: Field;
  /** Identifies the ConfigMap or Secret, if the container is given all of it. */
  readonly source?: string;
  /** True if the value comes from a ConfigMap or Secret that is not among the manifests. */
  readonly isUnknown?: boolean;
  /** True if only an init container is given the setting. */
  readonly isForStart?: boolean;
}

/** What one container is given. */
export interface ContainerSettings {
  readonly field: Field;
  readonly image: string;
  /** True for an init container that is no sidecar. */
  readonly isInit: boolean;
  /** Its command and arguments, as a list and as one text. */
  readonly words: readonly string[];
  readonly command: Setting;
  readonly variables: readonly Setting[];
  /** The files that it mounts, under the names that they have in the container. */
  readonly files: readonly Setting[];
  /** The command or the path of each probe that has one. */
  readonly probes: readonly Setting[];
}

/** The volume sources whose content ends with the pod, or never changes. */
const TRANSIENT_VOLUMES = [
  "emptyDir",
  "ephemeral",
  "configMap",
  "secret",
  "projected",
  "downwardAPI",
  "image",
];

const HANDLERS = [
  ["startupProbe"],
  ["livenessProbe"],
  ["readinessProbe"],
  ["lifecycle", "postStart"],
  ["lifecycle", "preStop"],
];

export class PodConfiguration {
  readonly #manifests = new Map<string, Field>();
  readonly #sources = new Map<string, Field>();
  readonly #setupJobs: Field[] = [];
  /** The custom resources, by `group/kind` and then by `namespace/name`. */
  readonly #resources = new Map<string, Map<string, Field>>();
  readonly #products: KnownProducts;

  constructor(products: KnownProducts) {
    this.#products = products;
  }

  /** Keeps the manifest of a workload, a Service, a StorageClass, or a pod whose controller may be missing and keeps its name. */
  addObject(object: KubernetesObject, field: Field): void {
    const isOfStatefulSet = object.metadata.ownerReferences.some(({ kind }) => kind === "StatefulSet");
    if (
      isWorkload(object) ||
      ["Service", "StorageClass"].includes(object.kind) ||
      isOfStatefulSet ||
      isUnmanagedPod(object)
    )
      this.#manifests.set(subjectOf(object), field);
  }

  /** Keeps a Job that has finished during the installation, because what it has created in a store lasts. */
  addSetupJob(field: Field): void {
    this.#setupJobs.push(field);
  }

  addSource(kind: SourceKind, field: Field): void {
    const metadata = field.at("metadata");
    this.#sources.set(
      `${kind}/${textAt(metadata, "namespace") || "default"}/${textAt(metadata, "name")}`,
      field,
    );
  }

  /** Keeps a custom resource. Returns true if it holds nothing but settings of a store. */
  addResource(kind: string, field: Field): boolean {
    const group = groupOf(field.at("apiVersion").value);
    // A reduced copy has stubs without a spec, whose settings are unknown and not the defaults.
    if (!isCustomGroup(group) || !field.at("spec").present) return false;
    const metadata = field.at("metadata");
    const name = `${textAt(metadata, "namespace") || "default"}/${textAt(metadata, "name")}`;
    const ofKind = this.#resources.get(`${group}/${kind}`) ?? new Map<string, Field>();
    this.#resources.set(`${group}/${kind}`, ofKind.set(name, field));
    return this.#products.customKind(group, kind)?.holdsSettings === true;
  }

  resources(group: string, kind: string): Field[] {
    return [...(this.#resources.get(`${group}/${kind}`)?.values() ?? [])];
  }

  /** Returns the resource from which an operator makes the workload, unless that is only a pod template. */
  resourceOf(object: KubernetesObject): Field | undefined {
    const manifest = this.#podManifest(object);
    if (manifest === undefined || this.#resources.size === 0) return undefined;
    const { namespace, annotations } = object.metadata;
    if (ANNOTATION_OPERATOR in annotations) {
      const resource = manifest.manifest();
      return resource.in("spec", "template").present ? undefined : resource;
    }
    const owners = [
      ...itemsOf(manifest.in("metadata", "ownerReferences")).map((owner) => [
        `${groupOf(textAt(owner, "apiVersion"))}/${textAt(owner, "kind")}`,
        textAt(owner, "name"),
      ]),
      ...this.#products.operators.flatMap(({ group, kind, nameLabel }) =>
        nameLabel === undefined
          ? []
          : [[`${group}/${kind}`, textAt(manifest.in("metadata", "labels"), nameLabel)]],
      ),
    ];
    return owners.flatMap(
      ([kind = "", name]) => this.#resources.get(kind)?.get(`${namespace}/${name}`) ?? [],
    )[0];
  }

  hasSource(kind: SourceKind, namespace: string, name: string): boolean {
    return this.#sources.has(`${kind}/${namespace}/${name}`);
  }

  /** Returns the ConfigMaps and Secrets that each container reads. The init containers come last. */
  sourceReferencesOf(
    object: KubernetesObject,
  ): { image: string; isInit: boolean; references: SourceReference[] }[] {
    const manifest = this.#podManifest(object);
    if (manifest === undefined) return [];
    const spec = podSpecIn(manifest);
    return ["containers", "initContainers"].flatMap((list) =>
      itemsOf(spec.at(list)).map((container) => ({
        image: textAt(container, "image"),
        isInit: list === "initContainers" && textAt(container, "restartPolicy") !== "Always",
        references: sourceReferencesOf(container, spec),
      })),
    );
  }

  entriesOfSecret(namespace: string, name: string): Setting[] {
    return this.#entries("Secret", namespace, name);
  }

  /** Returns the entry of the ConfigMap and of the Secret with this name. */
  entriesNamed(namespace: string, sourceName: string, key: string): Setting[] {
    return (["ConfigMap", "Secret"] as const)
      .flatMap((kind) => this.#entries(kind, namespace, sourceName))
      .filter(({ name }) => name === key);
  }

  /** Returns what is left in a reduced copy of the manifests: images and ports, but no commands, variables or files. */
  reduced(): PodConfiguration {
    const copy = new PodConfiguration(this.#products);
    for (const [subject, field] of this.#manifests) {
      const manifest = reducedManifest(isMapping(field.value) ? field.value : {}, this.#products);
      // In the copy of a snapshot, a workload also loses its owners.
      copy.#manifests.set(
        subject,
        field.derive(parseSubject(subject).kind === "pod" ? manifest : { spec: manifest.spec }),
      );
    }
    return copy;
  }

  /** Returns the manifest of a workload or Service, for the position of a message. */
  manifestOf(object: KubernetesObject): Field | undefined {
    return this.#manifests.get(subjectOf(object));
  }

  /** Whether the manifest leaves its namespace to `kubectl apply` or `helm install`. It is read as `default`. */
  lacksNamespace(object: KubernetesObject): boolean {
    const manifest = this.manifestOf(object);
    return manifest !== undefined && textAt(manifest.at("metadata"), "namespace") === "";
  }

  /** Returns the names of the pod's volumes that outlive it, or undefined if no manifest lists them. */
  lastingVolumes(object: KubernetesObject): string[] | undefined {
    const manifest = this.#podManifest(object);
    if (manifest === undefined || manifest.isDerived) return undefined;
    return itemsOf(podSpecIn(manifest).at("volumes"))
      .filter((volume) => TRANSIENT_VOLUMES.every((source) => volume.at(source).value === undefined))
      .map((volume) => textAt(volume, "name"));
  }

  mountPathsOf(object: KubernetesObject, volume: string): string[] {
    const manifest = this.#podManifest(object);
    return (manifest ? itemsOf(podSpecIn(manifest).at("containers")) : [])
      .flatMap((container) => itemsOf(container.at("volumeMounts")))
      .flatMap((mount) => (textAt(mount, "name") === volume ? textAt(mount, "mountPath") : []));
  }

  /**
   * Returns the configuration of the workload's pods as lines of text: `owner GROUP/KIND`, then `container NAME IMAGE COMMAND`, `preStop
   * COMMAND`, `port NUMBER` and `VARIABLE=value` for each container, and then the lines of all mounted ConfigMaps and Secrets.
   * Comments are left out everywhere, because variables and commands can hold whole files.
   */
  linesOf(object: KubernetesObject): string[] {
    const { namespace } = object.metadata;
    const manifest = this.#podManifest(object);
    if (manifest === undefined) return [];
    const spec = podSpecIn(manifest);
    return [
      ...itemsOf(manifest.in("metadata", "ownerReferences")).map(
        (owner) => `owner ${groupOf(textAt(owner, "apiVersion"))}/${textAt(owner, "kind")}`,
      ),
      ...itemsOf(spec.at("containers")).flatMap((container) => this.#containerLines(container, namespace)),
      ...this.#files(spec, namespace).flatMap(({ text }) => withoutComments(text).split(/\r?\n/)),
    ];
  }

  /** Returns a line for each probe of these kinds: `exec COMMAND`, `httpGet PATH` or `tcpSocket PORT`. */
  probesOf(object: KubernetesObject, kinds: readonly string[]): string[] {
    const manifest = this.#podManifest(object);
    return (manifest ? itemsOf(podSpecIn(manifest).at("containers")) : [])
      .flatMap((container) => kinds.map((kind) => container.at(kind)))
      .flatMap((probe) => {
        const command = itemsOf(probe.in("exec", "command")).map(({ value }) =>
          withoutComments(String(value)),
        );
        if (command.length > 0) return `exec ${command.join(" ").replace(/\s+/g, " ")}`;
        if (probe.at("httpGet").present) return `httpGet ${textAt(probe.at("httpGet"), "path")}`;
        return probe.at("tcpSocket").present ? `tcpSocket ${textAt(probe.at("tcpSocket"), "port")}` : [];
      });
  }

  /** Returns the command of each init container that is no sidecar, with the values of the variables that it names. */
  initCommandsOf(object: KubernetesObject): { name: string; text: string }[] {
    const manifest = this.#podManifest(object);
    return (manifest ? itemsOf(podSpecIn(manifest).at("initContainers")) : [])
      .filter((container) => textAt(container, "restartPolicy") !== "Always")
      .map((container) => {
        const words = [...itemsOf(container.at("command")), ...itemsOf(container.at("args"))];
        const text = this.#expanded(commandOf(words), container, object.metadata.namespace);
        return { name: textAt(container, "name"), text };
      });
  }

  /** Returns each probe and hook that runs a command or names a host, with the values of the variables that it names. */
  handlersOf(object: KubernetesObject): Setting[] {
    const manifest = this.#podManifest(object);
    const containers = ["containers", "initContainers"].flatMap((key) =>
      manifest ? itemsOf(podSpecIn(manifest).at(key)) : [],
    );
    return containers.flatMap((container) =>
      HANDLERS.flatMap((path) => {
        const field = container.in(...path);
        const host = textAt(field.at("httpGet"), "host") || textAt(field.at("tcpSocket"), "host");
        const command = host === "" ? commandOf(itemsOf(field.in("exec", "command"))) : `//${host}`;
        if (command === "") return [];
        return {
          name: path.join("."),
          text: this.#expanded(command, container, object.metadata.namespace),
          field,
        };
      }),
    );
  }

  #expanded(command: string, container: Field, namespace: string): string {
    if (!command.includes("$")) return command;
    return withVariables(command, this.#variables(container, namespace, ["ConfigMap", "Secret"]));
  }

  /** Returns the variables, arguments and files of the workload's containers, including those from Secrets. */
  settingsOf(object: KubernetesObject): Setting[] {
    const manifest = this.#podManifest(object);
    return manifest === undefined ? [] : this.#settingsIn(manifest, object.metadata.namespace);
  }

  containersOf(object: KubernetesObject): ContainerSettings[] {
    const manifest = this.#podManifest(object);
    return manifest === undefined ? [] : this.containersIn(manifest, object.metadata.namespace);
  }

  /** Takes the manifest of a pod, a workload or a CronJob. The init containers come last. */
  containersIn(manifest: Field, namespace: string): ContainerSettings[] {
    const jobTemplate = manifest.in("spec", "jobTemplate");
    const spec = podSpecIn(jobTemplate.present ? jobTemplate : manifest);
    const containers = itemsOf(spec.at("containers"));
    const all = [...containers, ...itemsOf(spec.at("initContainers"))];
    const mountsOf = (container: Field, volume: Field): Field[] =>
      itemsOf(container.at("volumeMounts")).filter(
        (mount) => textAt(mount, "name") === textAt(volume, "name"),
      );
    return all.map((container) => {
      const words = [...itemsOf(container.at("command")), ...itemsOf(container.at("args"))];
      const commandField = container.at(container.at("args").present ? "args" : "command");
      return {
        field: container,
        image: textAt(container, "image"),
        isInit: !containers.includes(container) && textAt(container, "restartPolicy") !== "Always",
        words: words.map(({ value }) => String(value)),
        command: { name: "command", text: commandOf(words), field: commandField },
        variables: this.#variables(container, namespace, ["ConfigMap", "Secret"]),
        files: itemsOf(spec.at("volumes")).flatMap((volume) => {
          const mounts = mountsOf(container, volume);
          // An operator mounts the volumes of its resource itself.
          const isForOthers = mounts.length === 0 && all.some((other) => mountsOf(other, volume).length > 0);
          const files = isForOthers ? [] : this.#filesOfVolume(volume, namespace);
          return files.flatMap((file) => asMounted(file, volume, mounts));
        }),
        probes: HANDLERS.flatMap(([name = ""]) => {
          const [exec, path] = [container.in(name, "exec", "command"), container.in(name, "httpGet", "path")];
          if (exec.present) return { name, text: commandOf(itemsOf(exec)), field: exec };
          return path.present ? { name, text: String(path.value), field: path } : [];
        }),
      };
    });
  }

  get setupJobs(): readonly Field[] {
    return this.#setupJobs;
  }

  settingsOfSetupJobs(): { namespace: string; settings: Setting[] }[] {
    return this.#setupJobs.map((manifest) => {
      const namespace = textAt(manifest.at("metadata"), "namespace") || "default";
      return { namespace, settings: this.#settingsIn(manifest, namespace) };
    });
  }

  #settingsIn(manifest: Field, namespace: string): Setting[] {
    const spec = podSpecIn(manifest);
    const ofContainer = (container: Field): Setting[] => [
      ...this.#variables(container, namespace, ["ConfigMap", "Secret"]),
      ...argumentsOf(container),
    ];
    const ofInitContainers = itemsOf(spec.at("initContainers")).flatMap((container) => {
      const isSidecar = textAt(container, "restartPolicy") === "Always";
      return ofContainer(container).map((setting) => ({ ...setting, isForStart: !isSidecar }));
    });
    return [
      ...itemsOf(spec.at("containers")).flatMap(ofContainer),
      ...this.#files(spec, namespace),
      ...ofInitContainers,
    ];
  }

  /** Returns the ConfigMaps and Secrets that the containers import with `envFrom`, but that have not been read, each as `KIND NAMESPACE/NAME`. */
  missingSourcesOf(object: KubernetesObject): string[] {
    const { namespace } = object.metadata;
    return this.sourceReferencesOf(object)
      .flatMap(({ isInit, references }) => (isInit ? [] : references))
      .filter(
        ({ kind, name, by, isOptional }) =>
          by === "import" && !isOptional && !this.hasSource(kind, namespace, name),
      )
      .map(({ kind, name }) => `${kind} ${namespace}/${name}`);
  }

  /** The stand-in for a controller that a snapshot lacks has no manifest, but its pods have. */
  #podManifest(object: KubernetesObject): Field | undefined {
    const firstPod = object.kind === "StatefulSet" ? object.members?.[0]?.name : undefined;
    return this.manifestOf(object) ?? this.#manifests.get(`pod/${object.metadata.namespace}/${firstPod}`);
  }

  #containerLines(container: Field, namespace: string): string[] {
    const command = [...itemsOf(container.at("command")), ...itemsOf(container.at("args"))].map(
      ({ value }) => value,
    );
    const head = ["container", textAt(container, "name"), textAt(container, "image"), ...command];
    const preStop = itemsOf(container.in("lifecycle", "preStop", "exec", "command")).map(
      ({ value }) => value,
    );
    return [
      ...[head, ...(preStop.length === 0 ? [] : [["preStop", ...preStop]])].map((words) =>
        words
          .map((word) => withoutComments(String(word ?? "")))
          .join(" ")
          .replace(/\s+/g, " "),
      ),
      ...itemsOf(container.at("ports")).map((port) => `port ${textAt(port, "containerPort")}`),
      ...this.#variables(container, namespace, ["ConfigMap"]).map(
        ({ name, text }) => `${name}=${withoutComments(text)}`,
      ),
    ];
  }

  #variables(container: Field, namespace: string, kinds: readonly SourceKind[]): Setting[] {
    const imported = itemsOf(container.at("envFrom")).flatMap((source) =>
      kinds.flatMap((kind) => this.#entries(kind, namespace, textAt(source.at(`${KEYS[kind]}Ref`), "name"))),
    );
    const own = itemsOf(container.at("env")).map((variable) => {
      const [referenced] = kinds.flatMap((kind) => {
        const reference = variable.in("valueFrom", `${KEYS[kind]}KeyRef`);
        const entries = this.#entries(kind, namespace, textAt(reference, "name"));
        return entries.filter(({ name }) => name === textAt(reference, "key"));
      });
      const text = referenced?.text ?? textAt(variable, "value");
      const isUnknown =
        referenced === undefined &&
        kinds.some((kind) => {
          const reference = variable.in("valueFrom", `${KEYS[kind]}KeyRef`);
          return reference.present && reference.at("optional").value !== true;
        });
      return { name: textAt(variable, "name"), text, field: variable.at("name"), isUnknown };
    });
    return [...imported, ...own];
  }

  #files(spec: Field, namespace: string): Setting[] {
    return itemsOf(spec.at("volumes")).flatMap((volume) => this.#filesOfVolume(volume, namespace));
  }

  #filesOfVolume(whole: Field, namespace: string): Setting[] {
    const filesOf = (kind: SourceKind, volume: Field): Setting[] => {
      const source = volume.at(KEYS[kind]);
      const entries = this.#entries(kind, namespace, textAt(source, "secretName") || textAt(source, "name"));
      // With `items`, the volume has only the keys that are listed.
      const keys = itemsOf(source.at("items")).map((item) => textAt(item, "key"));
      return keys.length === 0 ? entries : entries.filter(({ name }) => keys.includes(name));
    };
    return partsOf(whole).flatMap((volume) => [
      ...filesOf("ConfigMap", volume),
      ...filesOf("Secret", volume),
    ]);
  }

  #entries(kind: SourceKind, namespace: string, sourceName: string): Setting[] {
    const source = `${kind}/${namespace}/${sourceName}`;
    const manifest = this.#sources.get(source);
    if (manifest === undefined) return [];
    const entriesAt = (key: string): Setting[] =>
      Object.entries(manifest.at(key).value ?? {}).flatMap(([name, text]) =>
        typeof text === "string" ? [{ name, text, field: manifest.in(key, name), source }] : [],
      );
    if (kind === "ConfigMap") return entriesAt("data");
    const decoded = entriesAt("data").map((entry) => ({ ...entry, text: fromBase64(entry.text) }));
    return [...decoded, ...entriesAt("stringData")];
  }
}

function partsOf(volume: Field): Field[] {
  return [volume, ...itemsOf(volume.in("projected", "sources"))];
}

/** The `items` of a volume and the `subPath` of a mount can rename a file. With only such mounts, the other files are left out. */
function asMounted(file: Setting, volume: Field, mounts: readonly Field[]): Setting[] {
  const item = partsOf(volume)
    .flatMap((part) => Object.values(KEYS).flatMap((key) => itemsOf(part.in(key, "items"))))
    .find((candidate) => textAt(candidate, "key") === file.name);
  const path = (item && textAt(item, "path")) || file.name;
  const paths = mounts.flatMap((mount) => {
    const subPath = textAt(mount, "subPath");
    if (subPath === path) return textAt(mount, "mountPath");
    return subPath === "" || path.startsWith(`${subPath}/`) ? path : [];
  });
  return (mounts.length === 0 ? [path] : paths).map((name) => ({ ...file, name: name.replace(/^.*\//, "") }));
}

function commandOf(words: readonly Field[]): string {
  return words.map(({ value }) => withoutComments(String(value))).join(" ");
}

/** Replaces each variable whose value is known. */
export function withVariables(script: string, variables: readonly Setting[]): string {
  return script.replace(
    /\$(?:\((\w+)\)|\{(\w+)\}|(\w+))/g,
    (written, a, b, c) => variables.findLast(({ name }) => name === (a ?? b ?? c))?.text || written,
  );
}

function argumentsOf(container: Field): Setting[] {
  return ["command", "args"].flatMap((name) =>
    itemsOf(container.at(name)).map((field, index, all) => {
      // A flag and its value can be separate arguments.
      const flag = /^-[\w.-]+$/.exec(String(all[index - 1]?.value))?.[0] ?? "";
      return { name, text: `${flag} ${field.value}`, field };
    }),
  );
}

function podSpecIn(manifest: Field): Field {
  const template = manifest.in("spec", "template");
  return (template.present ? template : manifest).at("spec");
}

export function isUnmanagedPod({ kind, metadata }: KubernetesObject): boolean {
  return (
    kind === "Pod" && metadata.ownerReferences.every((owner) => workloadKindOf(owner.kind) === undefined)
  );
}

// The manifest's own readers report values of the wrong type, so these functions skip them.

function itemsOf(field: Field): Field[] {
  return Array.isArray(field.value) ? field.list() : [];
}

function textAt(field: Field, key: string): string {
  const { value } = field.at(key);
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}

/** Returns "" for a placeholder or an encrypted value, which is not valid base64. */
function fromBase64(text: string): string {
  try {
    return atob(text);
  } catch {
    return "";
  }
}

/** A `#` within quotes or within a word starts no comment. */
export function withoutComments(text: string): string {
  return text.replace(/("[^"\n]*"|'[^'\n]*')|(?:^|[ \t])#.*/gm, "$1");
}

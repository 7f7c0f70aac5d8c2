/**
 * What the reader of manifests needs to know about outside products.
 *
 * The reader itself knows only Kubernetes. Each product describes its objects in src/products/NAME/objects.ts, and a caller
 * passes all of them as `ReadOptions.products`. For example, a database's operator lists the resource that becomes a
 * StatefulSet, the resources that only create users, and the annotation that stops its pods.
 */

import type { Field } from "./field.ts";
import {
  type Classifier,
  classifierOf,
  type FieldClass,
  type FieldClasses,
  type ParameterClasses,
} from "./field-classes.ts";
import type { IngressDialect } from "./ingress-dialect.ts";
import { ANNOTATION_CLASSES } from "./kubernetes-annotations.ts";
import { KUBERNETES_KINDS } from "./kubernetes-kinds.ts";
import { KnownMeshes, type ProductMesh } from "./meshes.ts";
import type { Mapping } from "./operators/manifest.ts";
import { type Operator, operatorId } from "./operators/operator.ts";
import { type AnnotationRule, annotationReducer, annotationTest } from "./reduce/allowed-annotations.ts";
import {
  type AllowedFields,
  allowedFields,
  type OperatorFields,
  operatorFields,
} from "./reduce/allowed-fields.ts";
import type { SettingsFormat, WrittenSetting } from "./settings-format.ts";
import type { StorageDriver } from "./storage-driver.ts";
import { PARAMETER_CLASSES } from "./storage-parameters.ts";
import type { StoreSecrets } from "./store-secrets.ts";
import type { GlobalServices } from "./unmodelled-multi-cluster.ts";

export interface ProductObjects {
  readonly operators?: readonly Operator[];
  /** A custom resource that neither this list nor an operator names gets a warning, because its effect is unknown. */
  readonly kinds?: readonly CustomKinds[];
  /** The annotations that are read. A reduced copy of the manifests drops all others. */
  readonly annotations?: readonly AnnotationRule[];
  /** The class of each of its annotations that `annotations` does not read whole. Any other is a gap. */
  readonly annotationClasses?: FieldClasses;
  /** The class of each parameter of its StorageClasses. Any other is a gap. */
  readonly parameterClasses?: readonly ParameterClasses[];
  /** The class of each field of the custom resources that it reads. Any other is a gap. */
  readonly fieldClasses?: readonly KindFieldClasses[];
  /** How its servers are configured by files, variables, arguments and scripts, with the class of each setting. */
  readonly settingsFormats?: readonly SettingsFormat[];
  /** Set if it is a service mesh, or injects a sidecar as one does. */
  readonly mesh?: ProductMesh;
  /** Without it, a reduced copy has only the kind, the name and the `keptPaths` of an object that no operator reads. */
  readonly reducer?: ObjectReducer;
  /** They match the lines of its configuration that have several words, but no credential. A patch may show these. */
  readonly plainSettings?: readonly RegExp[];
  /**
   * A reduced copy drops the variables and arguments of all containers. For a container that runs the product, this returns
   * the `env` or `args` with the settings that are read. `words` are the container's command and arguments.
   */
  reducedContainer?(image: string, words: readonly string[], container: Mapping): Mapping | undefined;
  /** Set for an ingress controller whose annotations change what an Ingress means. */
  readonly ingressDialect?: IngressDialect;
  /** Set if an annotation makes a Service span clusters. That is not simulated, so it gets a warning. */
  readonly globalServices?: GlobalServices;
  /** An API group whose objects suggest that the cluster has no cloud provider. */
  readonly bareMetalGroup?: string;
  /** The StorageClass that it creates for the nodes' own disks. Its use suggests that too. */
  readonly bareMetalClass?: string;
  /** A resource that names a store which the manifests lack gets a warning. */
  readonly storeReferences?: readonly StoreReference[];
  /** By the kind of a resource: the names of the Secrets that its controller creates, which the manifests need not have. */
  readonly createdSecrets?: Readonly<Record<string, CreatedSecrets>>;
  /** A workload that reads one of these Secrets is taken to call the store. */
  readonly storeSecrets?: readonly StoreSecrets[];
  /** Set for a storage system. */
  readonly storageDriver?: StorageDriver;
}

/** Says what a reduced copy keeps of the objects that configure a product. They can be of any kind, such as a ConfigMap. */
export interface ObjectReducer {
  /**
   * Returns the top-level members, such as `spec`, that are added to the object's kind and name. They must hold nothing
   * that can be a credential. It returns undefined for an object that the product does not read.
   */
  membersOf(manifest: Mapping): Mapping | undefined;
  /**
   * Set if the members hold fields of the manifest as they are written, and no values that are derived from them. The copy
   * of a snapshot then has the object too, and a patch may show these fields.
   */
  readonly isVerbatim?: true;
}

/** The paths start at the root of the object. `metadata`, `status` and annotations at any depth need no entry. */
export interface KindFieldClasses extends FieldClasses {
  readonly group: string;
  readonly kinds: readonly string[];
  /**
   * By the path of a field whose text holds settings, as a configuration file does: the function that splits it. Each setting
   * is then classified as `PATH.key` with its value. In a list of texts, each item is split.
   */
  readonly settingsIn?: Readonly<Record<string, (text: string) => WrittenSetting[]>>;
}

/** What is known about some kinds of one API group. */
export interface CustomKinds {
  readonly group: string;
  /** Without them, the entry is about every kind of the group. The first entry that names a kind applies. */
  readonly kinds?: readonly string[];
  /** Why they cannot change where pods run or whether requests succeed, as a clause such as "it only creates a user". */
  readonly harmless?: string;
  /** Set if they stand for further manifests, as a HelmRelease does. */
  readonly isSource?: true;
  /** Set if they can matter only to a scenario that relies on a backup. */
  readonly isAboutBackups?: true;
  /** Set if they act only through an object that names them, as a class does. */
  readonly needsReference?: true;
  /** Set if they hold nothing but settings of a store, which the rows of its profile read. */
  readonly holdsSettings?: true;
  /** Set if the scenario takes facts from them, so their manifests are kept (scenario/evidence/manifests.ts). */
  readonly isEvidence?: true;
  /** For the warning: what happens because the object is not simulated. It returns undefined if that changes nothing. */
  effectOf?(object: Field): string | undefined;
  /** Set if `seatrial snapshot` asks for these `kinds` although they are not simulated, so that a verdict can name them. */
  readonly isInSnapshot?: true;
  /** The paths below `spec` that a reduced copy keeps (reduce/kept-paths.ts). */
  readonly keptPaths?: readonly string[];
}

/** Says how some kinds of one API group name the store that they belong to. */
export interface StoreReference {
  readonly group: string;
  readonly kinds: readonly string[];
  /** Those of `kinds` that become a Deployment of their name, which cannot serve without the store. The others then only have no effect. */
  readonly proxyKinds?: readonly string[];
  /** The field of `spec` with the `name` of the store, and perhaps its `namespace`. */
  readonly field: string;
  readonly storeKind: string;
  /** What the store's Service adds to its name. A snapshot can have the Service without the resource. */
  readonly serviceSuffix: string;
}

export type CreatedSecrets = (resource: Field, name: string) => string[];

export class KnownProducts {
  /** In the order in which their resources are expanded. */
  readonly operators: readonly Operator[];
  readonly operatorFields: OperatorFields;
  readonly allowedFields: AllowedFields;
  readonly meshes: KnownMeshes;
  readonly customKinds: readonly CustomKinds[];
  /** Returns the part of an annotation's value that the simulation needs, or undefined if it is not read. */
  readonly reducedAnnotation: (key: string, text: string) => string | undefined;
  readonly reducers: readonly ObjectReducer[];
  readonly containerReducers: readonly NonNullable<ProductObjects["reducedContainer"]>[];
  readonly ingressDialects: readonly IngressDialect[];
  readonly globalServices: readonly GlobalServices[];
  readonly bareMetalGroups: readonly string[];
  readonly bareMetalClasses: readonly string[];
  readonly storeReferences: readonly StoreReference[];
  readonly createdSecrets: Readonly<Record<string, CreatedSecrets>>;
  readonly storeSecrets: readonly StoreSecrets[];
  readonly storageDrivers: readonly StorageDriver[];
  readonly settingsFormats: readonly SettingsFormat[];
  readonly #kindsByGroup: ReadonlyMap<string, readonly CustomKinds[]>;
  readonly #plainSettings: readonly RegExp[];
  readonly #annotationClassOf: Classifier;
  readonly #isAnnotationRead: (key: string) => boolean;
  readonly #parameterClasses: readonly ParameterClasses[];
  readonly #parameterClassifiers = new Map<string, Classifier>();
  readonly #fields: readonly (KindFieldClasses & { readonly classOf: Classifier })[];

  constructor(products: readonly ProductObjects[]) {
    this.operators = products.flatMap(({ operators = [] }) => operators).sort((a, b) => a.rank - b.rank);
    this.operatorFields = operatorFields(this.operators);
    this.meshes = new KnownMeshes(products.flatMap(({ mesh }) => mesh ?? []));
    const annotationRules = products.flatMap(({ annotations = [] }) => annotations);
    this.reducedAnnotation = annotationReducer(annotationRules);
    this.#isAnnotationRead = annotationTest(annotationRules);
    this.#annotationClassOf = classifierOf(
      ...products.flatMap(({ annotationClasses }) => annotationClasses ?? []),
      ANNOTATION_CLASSES,
    );
    this.#parameterClasses = [
      ...products.flatMap(({ parameterClasses = [] }) => parameterClasses),
      ...PARAMETER_CLASSES,
    ];
    this.#fields = products
      .flatMap(({ fieldClasses = [] }) => fieldClasses)
      .map((classes) => ({ ...classes, classOf: classifierOf(classes) }));
    this.reducers = products.flatMap(({ reducer }) => reducer ?? []);
    this.#plainSettings = products.flatMap(({ plainSettings = [] }) => plainSettings);
    this.containerReducers = products.flatMap(({ reducedContainer }) => reducedContainer ?? []);
    this.ingressDialects = products.flatMap(({ ingressDialect }) => ingressDialect ?? []);
    this.globalServices = products.flatMap(({ globalServices }) => globalServices ?? []);
    this.bareMetalGroups = products.flatMap(({ bareMetalGroup }) => bareMetalGroup ?? []);
    this.bareMetalClasses = products.flatMap(({ bareMetalClass }) => bareMetalClass ?? []);
    this.storageDrivers = products.flatMap(({ storageDriver }) => storageDriver ?? []);
    this.settingsFormats = products.flatMap(({ settingsFormats = [] }) => settingsFormats);
    this.allowedFields = allowedFields(this.storageDrivers, this.meshes.routing);
    this.customKinds = products.flatMap(({ kinds = [] }) => kinds);
    this.#kindsByGroup = Map.groupBy([...this.customKinds, ...KUBERNETES_KINDS], ({ group }) => group);
    this.storeReferences = products.flatMap(({ storeReferences = [] }) => storeReferences);
    this.storeSecrets = products.flatMap(({ storeSecrets = [] }) => storeSecrets);
    this.createdSecrets = Object.fromEntries(
      products.flatMap(({ createdSecrets = {} }) => Object.entries(createdSecrets)),
    );
  }

  /** `id` is the value of the annotation that marks the workloads which stand in for an operator's. */
  operatorWithId(id: string): Operator | undefined {
    return this.operators.find((operator) => operatorId(operator) === id);
  }

  isPlainSetting(line: string): boolean {
    return this.#plainSettings.some((pattern) => pattern.test(line));
  }

  isReadByOperator(group: string, kind: string): boolean {
    return this.operators.some(
      (operator) => operator.group === group && (operator.kind === kind || operator.reads?.includes(kind)),
    );
  }

  isHarmless(group: string, kind: string): boolean {
    return this.customKind(group, kind)?.harmless !== undefined;
  }

  /** Returns undefined for an annotation that is neither classified nor read. */
  annotationClass(key: string, value: unknown): FieldClass | undefined {
    return (
      this.#annotationClassOf(key, value) ?? (this.#isAnnotationRead(key) ? { is: "simulated" } : undefined)
    );
  }

  parametersOf(provisioner: string): Classifier {
    return this.#parameterClassifiers.getOrInsertComputed(provisioner, () =>
      classifierOf(...this.#parameterClasses.filter(({ provisioners }) => provisioners.test(provisioner))),
    );
  }

  /** Adds the defaults that the provisioner applies, as far as they are gaps. */
  withDefaultParameters(provisioner: string, parameters: Mapping): Mapping {
    const defaults = this.#parameterClasses
      .flatMap(
        ({ provisioners, defaultParameter }) => (provisioners.test(provisioner) && defaultParameter) || [],
      )
      .filter(({ setBy }) => !Object.keys(parameters).some((key) => setBy.test(key)));
    return { ...Object.fromEntries(defaults.map(({ key, value }) => [key, value])), ...parameters };
  }

  /** Returns undefined for a kind whose fields no product classifies. */
  fieldsOf(group: string, kind: string): (KindFieldClasses & { readonly classOf: Classifier }) | undefined {
    return this.#fields.find((classes) => classes.group === group && classes.kinds.includes(kind));
  }

  customKind(group: string, kind: string): CustomKinds | undefined {
    return this.#kindsByGroup.get(group)?.find(({ kinds }) => kinds?.includes(kind) ?? true);
  }
}

/**
 * Asks the operators what their resources show of a store's backups, its delayed replica and its standby clusters.
 *
 * Each operator writes these in its own way, so its product supplies a reader in src/products/NAME/copies.ts. backups.ts and
 * standbys.ts compare the answers with the scenario. For example, a reader turns a resource that schedules a nightly backup
 * into a backup every 24h, and a scenario that states one every hour then gets a warning.
 */
import type { AcrossClusters, ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Field } from "../../kube/read/field.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { effectOf } from "../../kube/read/unmodelled.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { COPIES_BY_PRODUCT } from "../../products/lists/copies.ts";
import type { Timer } from "./timers.ts";

/** A product's copies.ts has one for each operator. Its objects.ts must list the fields that are read among `keptPaths`. */
export interface CopyReader {
  /** The custom resource from which the operator creates a store. */
  readonly store: ResourceKind;
  /** The other resources that describe backups. Where backups matter, they get no warning of being left out. */
  readonly backupKinds: readonly ResourceKind[];
  /** `configuration` has the other resources of the manifests. */
  copiesOf(resource: Field, configuration: PodConfiguration): ShownCopies;
  /** Set if the store's resource can describe a standby, which follows another store. */
  readonly standbys?: StandbyReader;
}

export interface ResourceKind {
  readonly group: string;
  readonly kind: string;
}

export interface ShownCopies {
  /** The custom resource of the store. */
  readonly resource: Field;
  /** A store can archive its log whether or not a backup is scheduled. */
  readonly archivesLog: boolean;
  /** One for each method that takes backups, the most frequent first. */
  readonly backups: readonly ShownBackup[];
  /** For each schedule that may be meant for it but takes no backup, a clause that says why. */
  readonly idleSchedules: readonly string[];
  /** The longest delay of a replica cluster that follows the store. */
  readonly delay?: ShownSetting;
}

export interface ShownSetting extends Timer {
  /** Where a fix can change it. The field need not be present. It is absent if several resources decide the value. */
  readonly field?: Field;
}

export interface ShownBackup {
  /** The longest time between two backups. */
  readonly every: ShownSetting;
  readonly retention?: Required<ShownSetting>;
  /** Set if the log is archived, so that the backup can be restored to a point in time. */
  readonly archiveEvery?: ShownSetting;
}

export interface StandbyReader {
  /** Returns the workload that stands for the store's pods, such as `statefulset/shop/db`. */
  workloadOf(resource: Field): string;
  isStandby(resource: Field): boolean;
  /** Whether the resource sets a delay, even one of zero. The operator's expansion reports such a standby. */
  setsDelay(resource: Field): boolean;
  /** Returns the delay with which a standby applies its log, if that is above zero. */
  delayOf(resource: Field): ShownSetting | undefined;
  /** Returns undefined if the standby follows as the scenario states, or if the resources leave that open. */
  followingOf(standby: SimulatedStandby): Following | undefined;
}

/** A store in one cluster that the scenario takes for a standby, whatever its resource says. */
export interface SimulatedStandby {
  readonly resource: Field;
  /** The store's resource in the primary cluster. */
  readonly primary: Field;
  /** Names the resource and its cluster in a message. */
  readonly subject: string;
  readonly store: ApplicationModel;
  readonly mode: AcrossClusters["mode"];
}

/** The lag that the resources show, or a clause that says why the standby cannot follow as stated. */
export type Following = { readonly lag: Timer } | { readonly contradiction: string };

const READERS: readonly CopyReader[] = Object.values(COPIES_BY_PRODUCT).flat();

/** Returns undefined unless a reader knows the workload's operator. With several clusters, `resource` is the primary one's. */
export function copiesShownFor(
  workload: KubernetesObject,
  configuration: PodConfiguration,
  resource = configuration.resourceOf(workload),
): ShownCopies | undefined {
  return resource && readerOf(resource)?.copiesOf(resource, configuration);
}

export function standbyReaderOf(resource: Field): StandbyReader | undefined {
  return readerOf(resource)?.standbys;
}

/** Whether the object describes backups, and has no other effect that needs a warning. */
export function isBackupResource(object: Field, kind: string): boolean {
  const isRead = READERS.some(({ backupKinds }) => backupKinds.some((known) => isOfKind(object, known)));
  return isRead && effectOf(object, kind, KNOWN_PRODUCTS) === undefined;
}

function readerOf(resource: Field): CopyReader | undefined {
  return READERS.find(({ store }) => isOfKind(resource, store));
}

function isOfKind(resource: Field, { group, kind }: ResourceKind): boolean {
  return resource.at("kind").value === kind && groupOf(resource.at("apiVersion").value) === group;
}

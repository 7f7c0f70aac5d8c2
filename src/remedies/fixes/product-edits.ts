/**
 * The interface between the generic fixes and the products. A fix knows what should change, and when that helps. Only the
 * product knows how to write it, so the fix asks for a setting, and src/products/NAME/edits.ts answers.
 *
 * For example, the fix `syncReplication` asks for `replication` with the mode `sync` and one replica. CloudNativePG answers with
 * `spec.postgresql.synchronous` of its Cluster, and Patroni with `synchronous_mode_strict`.
 */
import type { CopySource } from "../../base/metrics/damage-facts.ts";
import type { Micros } from "../../base/units/time.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { Edit, WrittenObject } from "../manifests/edits.ts";
import type { FixTarget } from "../manifests/targets.ts";
import type { Obstacle } from "../workloads/remedy.ts";
import type { TrafficEdits } from "./requests/traffic-edits.ts";
import type { Store, StoreChange } from "./store.ts";

/** Each setting of a store is looked up by its custom resource, then by its profile, and last in `otherStores`. */
export interface ProductEdits {
  /** By the `Kind.group` of an operator's resource. An operator can thus edit a store whose profile is another product's. */
  readonly resources?: Readonly<Record<string, ResourceEdits>>;
  /** By the name of a profile. */
  readonly profiles?: Readonly<Record<string, StoreEdits>>;
  /** For all its profiles, and for a user's profile whose name begins with the product's. `profiles` overrides it. */
  readonly allProfiles?: StoreEdits;
  /** For a store without a product's built-in profile, which could be this product. Only one product may supply each setting. */
  readonly otherStores?: StoreEdits;
  /** The folders of the products whose stores get `otherStores` too, unless they have that setting themselves. */
  readonly otherProducts?: readonly string[];
  readonly corrections?: readonly Correction[];
  readonly replicatedForm?: ReplicatedForm;
  readonly traffic?: TrafficEdits;
  /** Whether a restart of the pods would not apply this edit of a ConfigMap. The change must then have a step that does. */
  ignoresOnRestart?(edit: Edit): boolean;
}

/** It is undefined if the setting does not apply, or if the store already has it. */
export type SettingChange = StoreChange | Obstacle | undefined;

/** A fix does not apply to a store without its setting, unless the setting's comment says otherwise. */
export interface StoreEdits {
  /**
   * The members notice a lost primary sooner. `original` is the store without the earlier changes. Without this setting,
   * the fix uses `shorterDetection` (detection.ts), which changes only the scenario.
   */
  fasterDetection?(store: Store, original: Store): SettingChange;
  /** A deliberate wait before a failover takes at most this long. */
  failoverDelay?(store: Store, seconds: number, original: Store): SettingChange;
  /** Without this setting, the fix changes only the scenario. It returns undefined if the product has no such mode. */
  replication?(store: Store, replication: Replication): ReplicationChange | undefined;
  /** Any replica confirms a write, instead of those that the primary has chosen. */
  quorumCommit?(store: Store): SettingChange;
  /** The setting with which a client chooses whether its writes wait for a replica. */
  readonly acknowledgement?: Acknowledgement;
  /** The primary stays in office without its leader lock, while it reaches all members. */
  failsafe?(store: Store): SettingChange;
  /** A primary that is shut down ends its open sessions at once. */
  fastShutdown?(store: Store): SettingChange;
  /** A primary refuses writes while it reaches no replica, although its replication stays asynchronous. */
  stepDown?(store: Store): SettingChange;
  /** Members that hold data replace the arbiters. */
  noArbiters?(store: Store): SettingChange;
  /** Set if a single pod that grows into a replicated store should get a synchronous standby. */
  readonly growsWithStandby?: true;
}

/** Besides the settings of a store, these are the edits that exist only for an operator's resource. */
export interface ResourceEdits extends StoreEdits {
  /** For an operator that does not spread its pods over zones by default. It returns undefined if the user has chosen a spread. */
  spreadOverZones?(resource: WrittenObject): Edit[] | undefined;
  /** Returns no edits if the resources do not show the setting of that backup or delayed replica, or have a better value. */
  copySetting?(target: FixTarget, store: ApplicationModel, setting: CopySetting): Edit[];
  /** Starts to archive the log, at least this often. It returns no edits if the log is archived already. */
  archiveLog?(target: FixTarget, everyUs: Micros): Edit[];
}

export interface Replication {
  /** With `semiSync`, the primary continues alone after a timeout. */
  readonly mode: "sync" | "semiSync";
  /** The number of replicas that confirm each write. */
  readonly replicas: number;
}

export interface ReplicationChange extends Pick<StoreChange, "edits" | "setting" | "stepsAfter"> {
  /** The default names the mode and the number of replicas. */
  readonly summary?: string;
  /** What the change needs or costs besides slower writes, in full sentences. */
  readonly caveat?: string;
  /** Set if the product then promotes only a replica that has every acknowledged write. */
  readonly promoteAsync?: false;
}

export interface Acknowledgement {
  readonly setting: string;
  /** It matches the setting's names in the configuration of the store and of its clients (`values` in setting-text.ts). */
  readonly pattern: string;
  /** It matches the values with which a write waits for no replica. */
  readonly weak: RegExp;
  readonly strong: string;
  /** Returns the manual steps that must follow these edits. */
  stepsAfter?(store: Store, edits: readonly Edit[]): string[];
}

export interface CopySetting {
  readonly source: CopySource;
  readonly key: "every" | "archiveEvery" | "retention" | "delay";
  readonly us: Micros;
}

/** What must take the place of a harmful setting whose name does not say so (corrected-setting.ts). */
export interface Correction {
  /** It matches the `setting` of a finding in the product's settings.ts, which a rule's `corrected` lists too. */
  readonly setting: RegExp;
  readonly summary: string;
  readonly step: string;
  readonly cost: string;
  readonly assumes: string;
}

/** The usual way to replicate a database that has one pod, with an automatic failover (by-hand/replicated-store.ts). */
export interface ReplicatedForm {
  /** It matches a word in the name of the image. */
  readonly image: RegExp;
  /** It decides if no product's `image` matches. */
  readonly port: number;
  /** If a pod matches several products, the lowest number wins. */
  readonly precedence: number;
  readonly profile: string;
  /** How it is replicated, after "3 members". */
  readonly text: string;
  /** What else must hold for the simulated failover, as a clause. */
  readonly assumes: string;
  readonly cost: string;
  /** Set if the clients do not look for the primary, so that each Service must select this label. It has the form `key=value`. */
  readonly primaryLabel?: string;
}

import type { Micros } from "../../base/units/time.ts";

/** A service outside the cluster. Its Service has `of` as its `externalStore`. */
export interface ExternalModel {
  /** `external/NAME`, which is also the name of its entry in `Model.placedStores`. */
  readonly of: string;
  /** The simulation does not read it. */
  readonly preset?: string;
  /** It is 0 if the address follows the primary. */
  readonly dnsTtlUs: Micros;
  /** Set if a former primary accepts connections, but only reads. */
  readonly keepsReader?: true;
  /** Set if the address is that of the first primary's instance. It changes only when a standby is promoted. */
  readonly staysOnInstance?: true;
  /** Set if the provider offers a standby only there. The simulation does not read it. */
  readonly standbyIn?: StandbyRegion;
  /** Per hour. */
  readonly price?: number;
}

/** Seen from the region of the primary. */
export type StandbyRegion = "ownRegion" | "otherRegion";

/**
 * The form of src/products/NAME/advice.ts, in which a product words the remedies that exist only for it. They can name the
 * product's own fixes (src/products/NAME/fixes.ts) as well as the generic ones. Reports load this file, so it must not import a fix.
 *
 * A product is asked only about its own stores, volumes and addresses (`CauseFacts.products`). If it has no entry, or that returns
 * undefined, the generic advice applies. For example, two storage systems can both have volumes with the trait `singleReplica`, and
 * each words the remedy for its own. The exceptions are the examples and `moreVolumeCopies`, which are collected from all products.
 */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import type { Remedies, Words } from "./remedy.ts";

export interface ProductAdvice {
  /** An answer replaces the entry of causes.ts. */
  readonly causes?: Partial<Record<CauseKindName, (words: Words) => Remedies | undefined>>;
  /** An answer replaces the entry of roots.ts. */
  readonly roots?: {
    readonly [Kind in Root["kind"]]?: (
      root: Root & { readonly kind: Kind },
      words: Words,
    ) => Remedies | undefined;
  };
  /** How the only pod of a workload gets its volume off a lost node sooner. */
  releaseVolume?(words: Words): Remedies | undefined;
  /**
   * The fixes that give a volume more copies. They have no words, and are tried if any store has lost its only volume, so each
   * must propose nothing for a volume of another product.
   */
  readonly moreVolumeCopies?: Remedies;
  /** How an entry point gets more of the hosts that it could use. Its words stand for all remedies of the entry point. */
  moreEntryHosts?(words: Words): Remedies | undefined;
  /** Where a user finds the time for which this proxy ejects a backend, as a phrase. The advice gives it as an example. */
  readonly ejectionSetting?: string;
  /** The settings with which partitions would accept writes. `moreBrokers` is the advice for when no setting helps. */
  partitionSettings?(facts: CauseFacts, moreBrokers: string): Remedies | undefined;
  /** The name of its component that promotes a replica, if the advice should give it as an example. */
  readonly failoverManager?: string;
  /** The setting with which a client waits for a replica, as `name=value`. The advice gives it as an example. */
  readonly confirmedWritesSetting?: string;
  /** The setting with which a primary that is cut off refuses writes, as a phrase. The advice gives it as an example. */
  readonly stepDownSetting?: string;
  /** How a primary that is shut down ends its open sessions at once, as an imperative sentence. */
  readonly fastShutdown?: string;
}

/**
 * How the products are recognised, and what people call them.
 *
 * Many stages guess from a name: whether an image is a database, whether a variable holds the address of a store, or which
 * profile a row of a table gets. Each product states its signs once, in src/products/NAME/signs.ts, and each stage builds its
 * pattern from those of all products. For example, a product with `store.ports: [5432]` makes a container with that port a
 * data store, also if no profile applies to it.
 */
import { SIGNS_BY_PRODUCT } from "../../products/lists/signs.ts";
import { OTHER_STORES } from "./other-stores.ts";

/** Names and paths become parts of regular expressions, so they have only small letters, digits, `-`, `_` and `/`. */
export interface Signs {
  /** Set if its pods keep data. */
  readonly store?: StoreSigns;
  /** Set if the settings of an application show that it uses the store. A host with one of `store.ports` then does too. */
  readonly addresses?: {
    /** The words before HOST, URL and the like in the names of variables: "pg" for PGHOST and PG_URL. */
    readonly variables?: readonly string[];
    /** The schemes of its URLs. */
    readonly schemes?: readonly string[];
  };
  /** The programs with which a script waits for it. */
  readonly clients?: readonly string[];
  /** Such programs whose names Services have too. They count only before an option, and may have a suffix such as "admin". */
  readonly ambiguousClients?: readonly string[];
  /** The images of the proxies that run in a client's pod, and that accept no connection after their stop signal. */
  readonly proxies?: readonly string[];
  /** The images of the consoles with which administrators look into it. No request of a user passes through them. */
  readonly dashboards?: readonly string[];
  /** What people call the profiles in its profiles.ts. */
  readonly profiles?: readonly ProfileSigns[];
  /** Set if it only observes the applications, so that these keep serving without it. */
  readonly monitoring?: MonitoringSigns;
  /** Set if pods get their secrets from it when they start. */
  readonly secretServer?: SecretServerSigns;
  /** Set if it scales workloads: the words with which a table of services says so. */
  readonly autoscalers?: readonly string[];
}

/**
 * - `database`: a database, broker or object store, whose data its clients need.
 * - `cache`: a store that is commonly run without persistence.
 * - `other`: a tool with local data that is no application's data store, such as a monitoring system.
 */
export type DataStoreKind = "database" | "cache" | "other";

export interface StoreSigns {
  readonly kind: DataStoreKind;
  /** The name of the product. The signs that stand for several products have none. */
  readonly title?: string;
  /** The names of its images, without registry and tag. They also match as a word of a longer name, or before a version. */
  readonly images: readonly string[];
  /** The default ports that show it even in an image of another name. */
  readonly ports?: readonly number[];
  /** Set if applications call it "the database", as in DATABASE_URL. They name a broker or a search engine otherwise. */
  readonly isGeneralPurpose?: true;
  /** Where its usual images keep their data. */
  readonly dataDirectories?: readonly string[];
  /** Matches a setting with which it keeps its data in another system. */
  readonly remoteStorage?: RegExp;
  /** Set if it keeps no data unless it is configured to, so that only a volume for data shows that it does. */
  readonly storesNothingByDefault?: true;
  /** Set if its replicas work on their own, even in a StatefulSet. */
  readonly hasIndependentReplicas?: true;
}

export interface ProfileSigns {
  /** The name of the profile. */
  readonly name: string;
  /**
   * The words that give a row of a table this profile, even in the row's name. They include the products of which it is the
   * most common way to replicate. Leave out a word that applications have as their name too.
   */
  readonly words?: readonly string[];
  /** Short forms of `words`. They count only before "cluster", or at the start of a row's technology. */
  readonly abbreviations?: Readonly<Record<string, string>>;
  /**
   * It decides a cell that names several stores. A `replicator` replicates the database beside it, and is the one meant.
   * A `coordinator` only serves the store beside it.
   */
  readonly role?: "replicator" | "coordinator";
  /** Set on the one profile that a database gets if nothing shows its product. */
  readonly isFallback?: true;
  /** The name under which people look for it in a menu, if its title is not that. */
  readonly label?: string;
}

export interface MonitoringSigns {
  /** Its programs, as Services, images and the label `app.kubernetes.io/name` name them. */
  readonly names: readonly string[];
  /** Further words in the paths of its images. */
  readonly imageWords?: readonly string[];
  /** The words that mark a setting as the address of monitoring, whatever Service it names. */
  readonly settingWords?: readonly string[];
  /** Its images that name the Services which they watch or feed, and keep serving without them. */
  readonly watchers?: readonly string[];
  /** Its Helm charts that serve no request of an application, and that place, start or change no pod. */
  readonly charts?: readonly string[];
}

/** An address is "" if the manifests leave it to the default. The workloads with the server's image are then meant. */
export interface SecretServerSigns {
  /** Matches the whole name of the server's image, with its registry and tag. */
  readonly image: RegExp;
  /** The `provider` of a SecretProviderClass that reads from it, and the key of `parameters` with its address. */
  readonly provider: { readonly name: string; readonly addressParameter: string };
  /** Returns the address for which an injected init container waits, or undefined if the pod's annotations ask for none. */
  injectedAddress(annotations: Readonly<Record<string, string>>): string | undefined;
}

export const ALL_SIGNS: readonly Signs[] = [...Object.values(SIGNS_BY_PRODUCT), ...OTHER_STORES];

export const STORE_SIGNS: readonly StoreSigns[] = ALL_SIGNS.flatMap(({ store }) => store ?? []);

export const PROFILE_SIGNS: readonly ProfileSigns[] = ALL_SIGNS.flatMap(({ profiles = [] }) => profiles);

/** A group for a regular expression that matches the programs of the monitoring products. */
export const MONITORING_NAME = anySign(({ monitoring }) => monitoring?.names);

/** Returns a group for a regular expression that matches any of the names which `select` finds in the signs. */
export function anySign(select: (signs: Signs) => readonly (string | number)[] | false | undefined): string {
  const names = ALL_SIGNS.flatMap((signs) => select(signs) || []);
  // An empty group would match everywhere.
  return names.length === 0 ? "(?!)" : `(?:${names.join("|")})`;
}

/**
 * Decides which settings of a workload the input hides, and what they can hold. A value is hidden if the input lacks its Secret or
 * ConfigMap, or if it is encrypted. Only names are left to go by: those of the variable, the entry, the source and the volume.
 *
 * For example, `DATABASE_URL` from an ExternalSecret is the address of a store, and a mounted Secret `web-config` has settings
 * among which one may be. A mounted Secret `web-tls` hides nothing of the kind.
 */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";
import { isEncryptedValue } from "../../kube/read/sops.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import { type HiddenSettings, isMarkedAsHidden } from "./named-services.ts";
import { isBackEnd, isDatabase, isDataStore } from "./roles.ts";
import { sealedKeysOf } from "./secret-templates.ts";

/**
 * - `storeAddress`: a variable such as `DATABASE_URL`.
 * - `storeSetting`: another variable of a store's client, such as `DB_PASSWORD`.
 * - `backEndAddress`: a variable such as `API_URL`.
 * - `settings`: all entries as variables, or files that are named like a configuration.
 * - `files`: any other files, apart from certificates and keys.
 */
export type HiddenContent = "storeAddress" | "storeSetting" | "backEndAddress" | "settings" | "files";

export interface HiddenSource extends SourceReference {
  readonly content: HiddenContent;
  /** The main container is the first. */
  readonly container: "main" | "sidecar" | "init";
}

const STORE_WORD = `db|database|datasource|jdbc|${anySign(({ addresses }) => addresses?.variables)}`;
const ADDRESS_WORD =
  "host(?:name)?|addr(?:ess)?|ur[il]|dsn|endpoint|(?:bootstrap_)?servers?|brokers?|connection_?string";
/** .NET separates the sections of a key with two underscores, and has its databases in the section `ConnectionStrings`. */
const STORE_ADDRESS = new RegExp(
  `(?:^|_)(?:${STORE_WORD})_{0,2}(?:${ADDRESS_WORD})$|^connection_?strings?(?:$|__|:)`,
  "i",
);
/** Sentry's DSN is that of an error tracker. */
const STORE_SETTING = new RegExp(
  `(?<![a-z])(?:${STORE_WORD}|(?<!sentry_)dsn|sql|connection_?strings?)(?![a-z])|^PG[A-Z]+$`,
  "i",
);
const CACHE = new RegExp(
  anySign(({ store }) => store?.kind === "cache" && store.images),
  "i",
);
/** A front end's framework can require a prefix. Any other prefix usually names a third party. */
const BACK_END_ADDRESS = /(?:^|PUBLIC_|APP_|VITE_)(?:API|BACKEND)_(?:BASE_)?(?:URL|URI|HOST|ENDPOINT)$/i;
const ANY_ADDRESS = /(?:host(?:name)?|addr(?:ess)?|ur[il]|endpoint|server|base)s?$/i;
const CONFIGURATION = /conf|settings|(?<![a-z])env/i;
const CERTIFICATES =
  /(?<![a-z])(?:tls|ssl|ca|certs?|certificates?|crt|keystore|truststore|ssh|gpg)(?![a-z])/i;

export function hiddenSourcesOf(workload: WorkloadObject, configuration: PodConfiguration): HiddenSource[] {
  return configuration.sourceReferencesOf(workload).flatMap(({ references, isInit }, index) => {
    const container = index === 0 ? "main" : isInit ? "init" : "sidecar";
    return references
      .flatMap((reference) => hiddenPartsOf(reference, workload.metadata.namespace, configuration))
      .flatMap((reference): HiddenSource[] => {
        const content = contentOf(reference);
        return content === undefined ? [] : [{ ...reference, content, container }];
      });
  });
}

/** Whether the workload can hide the address of a database or a back end. Requests are not suspected of needing a cache. */
export function hasHiddenSettings(workload: WorkloadObject, configuration: PodConfiguration): boolean {
  const isForCache = ({ by, givenAs, key = "" }: HiddenSource): boolean =>
    by === "variable" && CACHE.test(`${givenAs} ${key}`);
  return (
    isMarkedAsHidden(workload, configuration) ||
    hiddenSourcesOf(workload, configuration).some((source) => !isForCache(source))
  );
}

/** Whether a variable with this name holds the address of a store. */
export function isNamedAsStoreAddress(variable: string): boolean {
  return STORE_ADDRESS.test(variable);
}

/** The text of an entry under `data` is already decoded, so its field is examined too. */
export function isEncrypted({ text, field }: Setting): boolean {
  return isEncryptedValue(text) || isEncryptedValue(field.value);
}

/** Returns the workloads that a reduced copy has to mark, because it lacks their references. Only a database or a back end makes that matter. */
export function hiddenSettingsToCopy(
  objects: readonly KubernetesObject[],
  configuration: PodConfiguration | undefined,
): HiddenSettings[] {
  const workloads = objects.filter(isWorkload);
  const hasCallee =
    workloads.some(isDatabase) || objects.some((object) => object.kind === "Service" && isBackEnd(object));
  if (configuration === undefined || !hasCallee) return [];
  return workloads
    .filter((workload) => !isDataStore(workload) && hasHiddenSettings(workload, configuration))
    .map((from) => ({ from, isHidden: true }));
}

/** An encrypted or sealed Secret shows its keys, so an import of it stands for one variable per entry. */
function hiddenPartsOf(
  reference: SourceReference,
  namespace: string,
  configuration: PodConfiguration,
): SourceReference[] {
  const { kind, name, key, by } = reference;
  const withKey = (entry: string): SourceReference => ({
    ...reference,
    key: entry,
    isOptional: false,
    ...(by === "import" && { by: "variable", givenAs: entry }),
  });
  if (!configuration.hasSource(kind, namespace, name)) {
    const keys = kind === "Secret" && by === "import" ? sealedKeysOf(namespace, name, configuration) : [];
    const variables = (keys ?? []).map(withKey);
    // A name such as UPSTREAM_URL does not say what it leads to, so the Secret can hide any call.
    const isUnclear = (variable: SourceReference): boolean =>
      ANY_ADDRESS.test(variable.givenAs) && contentOf(variable) === undefined;
    return variables.length === 0 || variables.some(isUnclear) ? [reference] : variables;
  }
  if (kind !== "Secret") return [];
  const entries = configuration
    .entriesOfSecret(namespace, name)
    .filter((entry) => key === undefined || entry.name === key);
  // A controller can fill a Secret that the input has only as an empty object.
  if (by === "variable" && entries.length === 0 && !reference.isOptional) return [reference];
  return entries.filter(isEncrypted).map((entry) => withKey(entry.name));
}

function contentOf(reference: SourceReference): HiddenContent | undefined {
  const { kind, name, key = "", by, givenAs, isOptional } = reference;
  if (by === "variable") {
    if (isNamedAsStoreAddress(givenAs)) return "storeAddress";
    if (BACK_END_ADDRESS.test(givenAs)) return "backEndAddress";
    return [givenAs, key].some((word) => STORE_SETTING.test(word)) ? "storeSetting" : undefined;
  }
  // Charts offer optional ConfigMaps for overrides. A repository that used one would have it.
  if (isOptional && kind === "ConfigMap") return undefined;
  if (by === "import") return "settings";
  const names = `${name} ${key} ${givenAs}`;
  if (CERTIFICATES.test(names)) return undefined;
  return CONFIGURATION.test(names) ? "settings" : "files";
}

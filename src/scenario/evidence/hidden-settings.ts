/** Finds the workloads that can have the address of a store or a back end in a Secret or a ConfigMap which the input lacks. */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import { type HiddenSettings, isMarkedAsHidden } from "./named-services.ts";
import { isBackEnd, isDatabase, isDataStore, STORE_WORD } from "./roles.ts";

const STORE_SETTING = new RegExp(
  `(?<![a-z])(?:${STORE_WORD}|dsn|jdbc|sql|connection_?strings?)(?![a-z])|^PG[A-Z]+$`,
  "i",
);
const CACHE = new RegExp(
  anySign(({ store }) => store?.kind === "cache" && store.images),
  "i",
);
/** A front end's framework can require a prefix. Any other prefix usually names a third party. */
const BACK_END_SETTING = /(?:^|PUBLIC_|APP_|VITE_)(?:API|BACKEND)_(?:BASE_)?(?:URL|URI|HOST|ENDPOINT)$/i;
/** These have certificates and keys, but no settings. */
const CERTIFICATES =
  /(?<![a-z])(?:tls|ssl|ca|certs?|certificates?|crt|keystore|truststore|ssh|gpg)(?![a-z])/i;

export function hasHiddenSettings(workload: WorkloadObject, configuration: PodConfiguration): boolean {
  const isHidden = (reference: SourceReference): boolean =>
    canHoldAddress(reference) &&
    !configuration.hasSource(reference.kind, workload.metadata.namespace, reference.name);
  return (
    isMarkedAsHidden(workload, configuration) ||
    configuration.sourceReferencesOf(workload).some(({ references }) => references.some(isHidden))
  );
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

function canHoldAddress({ kind, name, key = "", by, givenAs, isOptional }: SourceReference): boolean {
  if (by === "variable") {
    const isForStore = [givenAs, key].some((word) => STORE_SETTING.test(word));
    return BACK_END_SETTING.test(givenAs) || (isForStore && !CACHE.test(`${givenAs} ${key}`));
  }
  // Charts offer optional ConfigMaps for overrides. A repository that used one would have it.
  if (isOptional && kind === "ConfigMap") return false;
  return by === "import" || !CERTIFICATES.test(`${name} ${key} ${givenAs}`);
}

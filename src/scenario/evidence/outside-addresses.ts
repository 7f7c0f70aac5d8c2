/** Finds the settings that lead to a data store which is outside the manifests, or whose address is. */

import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";
import { anySign } from "../applications/signs.ts";
import { addressesIn, isComment } from "./addresses.ts";
import { hiddenSourcesOf, isEncrypted, isNamedAsStoreAddress } from "./hidden-settings.ts";
import { isApplication, isDataStore } from "./roles.ts";
import type { ServiceGraph } from "./service-graph.ts";

export interface OutsideAddress {
  readonly from: WorkloadObject;
  readonly setting: Setting;
  /** The line with the address, or "" if the value is unknown. It may hold a credential, and is never shown. */
  readonly line: string;
}

export function outsideAddressesIn(graph: ServiceGraph, configuration: PodConfiguration): OutsideAddress[] {
  return [...graph.settings].flatMap(([from, settings]) => {
    if (isDataStore(from) || !isApplication(from)) return [];
    const isSimulated = (name: string, text: string): boolean =>
      addressesIn({ name, text }, from.metadata.namespace, graph.lookUpFrom(from)).some(
        ({ service }) => graph.applicationsBehind(service).length > 0 || service.selector !== undefined,
      );
    const shown = settings.filter((setting) => setting.text !== "" && !isEncrypted(setting));
    const written = shown
      .flatMap((setting) => storeAddressesIn(setting).map((line) => ({ from, setting, line })))
      .filter(({ setting, line }) => !isSimulated(setting.name, line));
    const hidden = hiddenSourcesOf(from, configuration)
      .filter(({ content, isOptional }) => content === "storeAddress" && !isOptional)
      // A template or the name of a Secret can show where its value leads (store-secrets.ts).
      .filter(({ givenAs }) => !shown.some(({ name, text }) => name === givenAs && isSimulated(name, text)))
      .map(({ givenAs, field }) => ({ from, setting: { name: givenAs, text: "", field }, line: "" }));
    return [...written, ...hidden];
  });
}

const STORE_SCHEME = anySign(({ addresses }) => addresses?.schemes);
const STORE_URL = new RegExp(
  String.raw`\b${STORE_SCHEME}(?:\+\w+)?://(?:[^\s/@]*@)?[a-z0-9][\w.-]*(?:[:/,;?"'\s]|$)(?![^\s/]*@)`,
  "i",
);
/** A host with the default port of a store. */
const STORE_PORT = new RegExp(
  String.raw`\w:${anySign(({ addresses, store }) => addresses && store?.ports)}(?![\w.])`,
);
/** A store in the pod itself, or an address that is put together from other variables. */
const NOT_REMOTE = /localhost|127\.0\.0\.1|0\.0\.0\.0|sqlite|^(?:file:|\/)|:h2:|\$[({A-Z]|\{\{/;

/** Returns the lines of a setting that hold the address of a data store. */
function storeAddressesIn({ name, text }: Setting): string[] {
  const isStoreVariable = isNamedAsStoreAddress(name);
  return text
    .split("\n")
    .filter((line) => line.trim() !== "" && !isComment(line))
    .filter((line) => isStoreVariable || STORE_URL.test(line) || STORE_PORT.test(line))
    .filter((line) => !NOT_REMOTE.test(line.replace(/\/\/[^\s/]*@/, "//")));
}

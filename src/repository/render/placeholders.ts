/**
 * Stands in for the values of a chart that are encrypted, or that are made in the cluster. Most of them are passwords,
 * which change no finding. A value whose name suggests replicas or placement gets no placeholder.
 */
import { isMapping } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { isEncryptedDocument, isEncryptedValue, SOPS_ADVICE } from "../../kube/read/sops.ts";
import { RenderFailure } from "./failure.ts";

export const PLACEHOLDER = "seatrial-placeholder";

/** The sections in which any value may decide a finding. */
const DECIDING_SECTION =
  /affinity|topology|toleration|selector|autoscal|^hpa|pdb|budget|^resources$|strategy|probe|lifecycle|persistence/i;
/** The last word of a key that may do so. */
const DECIDING_WORD =
  /^(?:replicas?|count|size|instances|members|nodes|shards|enabled?|create|mode|architecture|kind|type|ha|zones?|class|available|unavailable|surge)$/;
const DECIDING_NAME = /(?:class|scheduler|node)Name$|nameOverride$|gracePeriod/i;

/** `path` has the keys that lead to a value. */
export function mayDecideFindings(path: readonly string[]): boolean {
  const key = path.at(-1) ?? "";
  const lastWord = key.split(/[_-]|(?<=[a-z])(?=[A-Z])/).at(-1) ?? "";
  if (path.some((step) => /^(?:extra)?env(?:Vars)?$|^secrets?$/i.test(step))) return false;
  return (
    path.some((step) => DECIDING_SECTION.test(step)) ||
    DECIDING_WORD.test(lastWord.toLowerCase()) ||
    DECIDING_NAME.test(key)
  );
}

/** Replaces the values that SOPS has encrypted. Returns undefined if there are none. `holder` names their place. */
export function withPlaceholders(values: Mapping, holder: string): unknown {
  let count = 0;
  const replaced = (data: unknown, path: readonly string[]): unknown => {
    if (Array.isArray(data)) return data.map((item) => replaced(item, path));
    if (isMapping(data))
      return Object.fromEntries(
        Object.entries(data).map(([key, one]) => [key, replaced(one, [...path, key])]),
      );
    if (!isEncryptedValue(data)) return data;
    // SOPS states the type. A boolean switches a part of the chart on or off.
    const type = /type:(\w+)\]$/.exec(String(data))?.[1];
    if (type === "bool" || mayDecideFindings(path))
      throw new RenderFailure(
        `${path.join(".")} in ${holder} is encrypted with SOPS, and may decide the findings; ${SOPS_ADVICE}`,
      );
    count++;
    return type === "int" || type === "float" ? 1 : PLACEHOLDER;
  };
  const { sops: _, ...withoutMetadata } = values;
  const result = replaced(isEncryptedDocument(values) ? withoutMetadata : values, []);
  return count === 0 ? undefined : result;
}

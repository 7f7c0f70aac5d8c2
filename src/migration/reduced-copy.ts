/**
 * Reads the reduced copies of manifests that earlier releases wrote.
 *
 * Up to 0.6, a copy kept `hostNetwork` but dropped `dnsPolicy`. With the default policy such a pod finds no Service, although
 * its original may have had any. It therefore gets the policy that those releases simulated. Newer copies always state the
 * policy of such a pod. The documents are completed as they are read, so that a copy of a copy has the same result.
 *
 * For example, `{ hostNetwork: true }` in an earlier planned.yaml is read with `dnsPolicy: ClusterFirstWithHostNet`.
 */
import { isMapping } from "../base/units/plain-data.ts";
import { headerOf } from "../kube/read/generated-text.ts";
import { REDUCED_NOTICE } from "../kube/read/reduce/reduce.ts";
import { withRenewedStamp } from "../kube/read/template-stamp.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";

/** Plans, witnesses and fixed scenarios have this comment, and their inline objects are reduced. */
const WRITTEN_SCENARIO = /^# Written by seatrial\b/im;
const JSON_COMMENT = /^\s*\{\s*"comment":\s*"([^"]*)"/;

/** Needs only the start of a file. */
export function isReducedCopy(text: string): boolean {
  const header = JSON_COMMENT.exec(text)?.[1] ?? headerOf(text);
  return header.includes(REDUCED_NOTICE) || WRITTEN_SCENARIO.test(header);
}

export function completedCopy(document: YamlDocument): YamlDocument {
  const data = withDnsPolicies(document.data, "");
  return data === document.data ? document : { ...document, data };
}

/** Unchanged parts are shared. */
function withDnsPolicies(value: unknown, key: string): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => withDnsPolicies(item, key));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  if (!isMapping(value)) return value;
  if (key === "spec" && value.hostNetwork === true && !("dnsPolicy" in value))
    return { ...value, dnsPolicy: "ClusterFirstWithHostNet" };
  const members = Object.entries(value).map(([name, one]) => [name, withDnsPolicies(one, name)] as const);
  const isSame = members.every(([name, one]) => one === value[name]);
  return isSame ? value : withRenewedStamp(Object.fromEntries(members), value);
}

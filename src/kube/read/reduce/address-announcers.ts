/** What a reduced copy keeps of MetalLB and kube-vip, so that it announces each address from the same nodes. */
import { isMapping, mappingAt } from "../../../base/units/plain-data.ts";
import { isKubeVipImage, KUBE_VIP_FLAGS } from "../../api/kube-vip.ts";
import { groupOf } from "../api-groups.ts";
import { flagValue } from "../command-flags.ts";

type Mapping = Readonly<Record<string, unknown>>;

const ADVERTISEMENT = ["ipAddressPools", "ipAddressPoolSelectors", "nodeSelectors", "serviceSelectors"];
/** These hold only names, addresses, selectors and times. The password of a BGPPeer is not among them. */
const METALLB_FIELDS: ReadonlyMap<unknown, readonly string[]> = new Map([
  ["IPAddressPool", ["addresses", "autoAssign", "serviceAllocation"]],
  ["L2Advertisement", ADVERTISEMENT],
  ["BGPAdvertisement", [...ADVERTISEMENT, "peers"]],
  ["BGPPeer", ["nodeSelectors", "holdTime", "bfdProfile"]],
  ["BFDProfile", ["transmitInterval", "detectMultiplier"]],
]);

/** Returns undefined for any other object than those of MetalLB that are read. */
export function reducedMetalLbObject({ apiVersion, kind, metadata, spec }: Mapping): Mapping | undefined {
  const fields = METALLB_FIELDS.get(kind);
  if (fields === undefined || groupOf(apiVersion) !== "metallb.io") return undefined;
  const only = (value: unknown, keys: readonly string[]): Mapping =>
    Object.fromEntries(Object.entries(mappingAt(value)).filter(([key]) => keys.includes(key)));
  return {
    apiVersion,
    kind,
    metadata: only(metadata, ["name", "namespace", "labels"]),
    ...(isMapping(spec) && { spec: only(spec, fields) }),
  };
}

/** Returns the variables and flags of a container that are read, if it runs kube-vip or MetalLB's speaker. */
export function announcerSettings({ image, env, command, args }: Mapping): Mapping {
  if (typeof image !== "string" || (env ?? command ?? args) === undefined) return {};
  const words = [command, args].flat().map(String);
  if (image.includes("metallb"))
    return flagValue(words, "ignore-exclude-lb") === "true" ? { args: ["--ignore-exclude-lb"] } : {};
  if (!isKubeVipImage(image)) return {};
  const variables = [env].flat().filter(isMapping);
  const kept = Object.entries(KUBE_VIP_FLAGS).flatMap(([name, flag]) => {
    const value = variables.findLast((variable) => variable.name === name)?.value || flagValue(words, flag);
    return value === undefined ? [] : { name, value };
  });
  return kept.length === 0 ? {} : { env: kept };
}

/**
 * The entries of `spec.external`. No address tells whether a service has replicas in other zones, so each gets one zone.
 * The loss of that zone then fails until the user has confirmed the others.
 */
import { firstNames } from "../../applications/unrecognised.ts";
import { EXTERNAL_PRESETS } from "../../external/presets.ts";
import type { FoundExternal } from "../dependencies/external.ts";
import type { Contribution } from "../part.ts";

/** An estimate for a product that has no preset. */
const UNKNOWN_FAILOVER = "2m";

export function externalEntries(found: readonly FoundExternal[], zones: readonly string[]): Contribution {
  if (found.length === 0) return {};
  const external = found.map(({ name, service, preset }) => ({
    name,
    ...(service !== undefined && { service }),
    ...(preset === undefined ? { failover: UNKNOWN_FAILOVER } : { preset }),
    centres: zones.slice(0, 1),
  }));
  const names = firstNames(found.map(({ name }) => name));
  const uncalled = found.filter(({ calls }) => calls.length === 0).map(({ name }) => name);
  return {
    spec: { external },
    comments: {
      external: "the manifests do not show where these run; confirm the zones, with the primary's first",
      ...Object.fromEntries(found.map((one, index) => [`external[${index}]`, adviceFor(one)])),
    },
    assumptions: [
      {
        text: `there is no standby of external ${names} beyond the zones listed, which you must confirm`,
        field: "external",
        decidesResult: true,
      },
      ...(uncalled.length === 0
        ? []
        : [{ text: `no request needs external ${firstNames(uncalled)}`, field: "workload.calls" as const }]),
    ],
  };
}

function adviceFor({ preset = "" }: FoundExternal): string {
  const product = EXTERNAL_PRESETS[preset];
  return product === undefined
    ? "unknown product; correct the failover time, or delete the entry if it does not fail with your zones"
    : `list ${product.zoneCount} zones if it is ${product.title}`;
}

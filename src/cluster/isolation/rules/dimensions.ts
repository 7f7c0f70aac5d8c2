/**
 * The dimensions along which workloads can be isolated from each other, from coarse (site) to fine (container
 * runtime). The first four are also failure domains.
 */
import { LABEL_HOSTNAME, LABEL_RACK, LABEL_REGION, LABEL_ZONE } from "../../../topology/topology.ts";

/** Four failure domains, followed by four kinds of shared resource. */
export const DIMENSIONS = [
  "site",
  "centre",
  "rack",
  "node",
  "tenant",
  "compute",
  "dataPath",
  "runtime",
] as const;
export type Dimension = (typeof DIMENSIONS)[number];

/** The failure domains, each of which can fail as a whole. */
export const DOMAINS = ["site", "centre", "rack", "node"] as const;
export type Domain = (typeof DOMAINS)[number];

/** The node label for each kind of failure domain. Kubernetes has no standard label for racks. */
export const TOPOLOGY_KEYS: Readonly<Record<Domain, string>> = {
  site: LABEL_REGION,
  centre: LABEL_ZONE,
  rack: LABEL_RACK,
  node: LABEL_HOSTNAME,
};

/**
 * Returns the kind of failure domain that a manifest's topology key stands for. An unknown key is treated as
 * a rack, which is the level between centre (zone) and node.
 */
export function domainOfKey(key: string): Domain {
  return DOMAINS.find((domain) => TOPOLOGY_KEYS[domain] === key) ?? "rack";
}

export type Level = "required" | "preferred";

/** The words of isolation: its eight dimensions, coarse to fine, and the places that can be lost as a whole. */
import { LABEL_HOSTNAME, LABEL_RACK, LABEL_REGION, LABEL_ZONE } from "../../../topology/topology.js";

/** Four that can fail as a whole, four that are shared. */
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

/** What can be lost as a whole. */
export const DOMAINS = ["site", "centre", "rack", "node"] as const;
export type Domain = (typeof DOMAINS)[number];

/** The node label that says in which one a node stands. Kubernetes has no name for racks. */
export const TOPOLOGY_KEYS: Readonly<Record<Domain, string>> = {
  site: LABEL_REGION,
  centre: LABEL_ZONE,
  rack: LABEL_RACK,
  node: LABEL_HOSTNAME,
};

/** The dimension of a topology key of a manifest; a key of the user's own stands for something between centre and node. */
export function domainOfKey(key: string): Domain {
  return DOMAINS.find((domain) => TOPOLOGY_KEYS[domain] === key) ?? "rack";
}

export type Level = "required" | "preferred";

/** The requests that the Services receive. */

import { DEFAULT_RATE } from "../../invented-rates.ts";
import type { Contribution } from "../part.ts";

export function trafficPart(): Contribution {
  return {
    spec: { workload: { defaultTraffic: { rate: DEFAULT_RATE } } },
    comments: {
      "workload.defaultTraffic": "for every Service with pods, except peer-discovery and metrics Services",
    },
    assumptions: [{ text: "10 req/s per Service", field: "workload.defaultTraffic" }],
  };
}

/** The routing between the zones, which decides how long a failed link interrupts traffic. No manifest shows it. */
import { ROUTING_DEFAULTS } from "../../defaults.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

/** Cloud providers reroute between their zones by themselves, but publish no time for that. */
const CLOUD_CONVERGENCE = "5s";

export function routingPart({ zones, provider }: ClusterFacts): Contribution {
  if (zones.length < 3) return {};
  const [routing, text, comment] =
    provider === undefined
      ? [
          { protocol: "ospf" as const, dead: ROUTING_DEFAULTS.dead },
          `OSPF reroutes a failed link within ${ROUTING_DEFAULTS.dead}`,
          "a guess; set your routers' protocol, timers and bfd, or remove it if nothing is rerouted",
        ]
      : [
          { convergence: CLOUD_CONVERGENCE },
          `the provider reroutes a failed link in ${CLOUD_CONVERGENCE}`,
          "an estimate; ask your provider how soon it bypasses a failed link between zones",
        ];
  return {
    spec: { topology: { routing } },
    comments: { "topology.routing": comment },
    assumptions: [{ text, field: "topology.routing" }],
  };
}

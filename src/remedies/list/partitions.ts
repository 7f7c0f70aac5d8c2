/** What to change if the partitions of a broker refuse writes. */
import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import { productAdvice } from "./products.ts";
import { fix, type Remedies, textOf, worded } from "./remedy.ts";

const MORE_BROKERS = "add brokers that do not fail together with these, and give them replicas";

export function partitionRemedies(facts: CauseFacts): Remedies {
  if (facts.outage === "membersCutOff")
    return fix("rerouting", "route around the failed link, with topology.routing");
  const [settings] = productAdvice(facts, (product) => product.partitionSettings?.(facts, MORE_BROKERS));
  if (settings !== undefined) return settings;
  const brokers = facts.partitions?.of;
  return worded(MORE_BROKERS, [
    fix("spread", "", brokers),
    fix("members", "", brokers),
    fix("thirdPlace", "", brokers),
  ]);
}

export function partitionAdvice(facts: CauseFacts): string {
  return textOf(partitionRemedies(facts));
}

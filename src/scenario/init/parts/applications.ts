/** Switches on the recognition of applications that need a quorum or a primary. */
import { rulesForReducedCopy } from "../derived-rules.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function applicationsPart(facts: ClusterFacts): Contribution {
  const rules = facts.isCopied ? rulesForReducedCopy(facts) : [];
  return {
    spec: { applications: { detect: true, ...(rules.length === 0 ? {} : { rules }) } },
    comments: {
      applications: "recognises databases and brokers that need a quorum or a primary",
      "applications.rules": "derived from commands, variables and files, which the copied manifests lack",
    },
  };
}

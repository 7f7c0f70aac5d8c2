/** Names the failures about which a prediction says nothing. */

import type { ScenarioResults } from "../../assessment/scenario-results.js";
import { termFor } from "../../base/topology-terms.js";
import { listText } from "../../base/words.js";
import type { Model } from "../../cluster/model/model.js";
import type { FailureOutcome } from "../../outages/types.js";
import { failureCount } from "../failure-groups.js";

/** No scenario can describe these. */
const NEVER = [
  "Corrupted, deleted or maliciously encrypted data. Replicas copy such damage, so the RPO does not apply to it.",
  "Attacks, faults in the applications' code, and mistakes of the people who recover.",
];

export function untriedSentences(
  model: Model,
  { trialFacts, terms }: ScenarioResults,
  outcomes: readonly FailureOutcome[],
): string[] {
  const { nodes, centres, sites } = model.topology;
  const absent = outcomes.flatMap(({ failure, didNotOccur }) => (didNotOccur ? failure : []));
  const tried = (trialFacts?.failures ?? []).filter(
    ({ name }) => outcomes.length > 0 && !absent.includes(name),
  );
  const classified = tried.flatMap(({ classified }) => classified ?? []);
  const lacks = (wanted: string): boolean =>
    classified.every(({ classes }) => !classes.some((one) => one === wanted));
  const places = (kind: "centre" | "site", all: readonly { readonly name: string }[]): string | false => {
    const names = all.flatMap(({ name }) => (classified.some((one) => one[kind] === name) ? [] : name));
    return (
      names.length > 0 && `the loss of ${termFor(kind, terms)} ${listText(names, 6).replace(" and ", " or ")}`
    );
  };
  const hits = (kind: string): boolean =>
    model.failures.some(({ targets }) => targets.some((one) => one.kind === kind));
  const untried = [
    lacks("anyNode") && "the loss of a node",
    places("centre", centres),
    places("site", sites),
    centres.length > 1 && lacks("anyLink") && "a failed link",
    centres.length > 1 && lacks("anyIsolation") && `an isolated ${termFor("centre", terms)}`,
    tried.every(({ kind }) => kind !== "slow") && "slow nodes, disks or links",
    !hits("storageClass") && "a fault of the storage system alone",
    !hits("external") && model.providerOutage === undefined && "an outage of a supplier",
    (model.failures.length < 2 || model.failures.every((one) => one.separateRuns || one.expected)) &&
      "two failures at once",
  ].filter((text) => text !== false);
  const lost = failureCount(outcomes.filter((one) => one.class === "anyNode"));
  const count = nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined).length;
  return [
    ...NEVER,
    ...(untried.length > 0 ? [`Not simulated: ${untried.join("; ")}.`] : []),
    ...(lost > 0 && lost < count
      ? [`The loss of each node in turn. The simulated losses stand for ${lost} of the ${count} nodes.`]
      : []),
  ];
}

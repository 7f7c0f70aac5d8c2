/** Looks up the remedies for a diagnosis. Its root selects the entry, or its cause if it has no root. */

import type { CauseFacts } from "../../base/metrics/cause-facts.ts";
import type { Cause, CauseRow } from "../../base/metrics/causes.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { subjectText } from "../../base/words.ts";
import type { Expiry } from "../../outages/diagnosis/expiry.ts";
import type { Diagnosis, ExplainedWait, Root } from "../../outages/diagnosis/types.ts";
import { CAUSE_REMEDIES } from "./causes.ts";
import { damageOutageRemedies } from "./damage.ts";
import { externalAdvice } from "./external.ts";
import { productAdvice } from "./products.ts";
import type { RunCauses } from "./quorum.ts";
import { fix, listed, type Need, needOf, type Remedies, textOf, type Words } from "./remedy.ts";
import { replacementRemedies, soonerEviction } from "./replacements.ts";
import { leaveCluster } from "./requests.ts";
import { ROOT_REMEDIES } from "./roots.ts";

type Diagnosed = ExplainedWait &
  Pick<Diagnosis, "damage"> & { readonly cause?: Cause | CauseRow | undefined };

/** Returns an imperative clause, or "" if the model knows of nothing that would help in this case. */
export function adviceFor(diagnosis: Diagnosed, causes: RunCauses = []): string {
  return partsOf(diagnosis, wordsOf(diagnosis, causes))
    .map(textOf)
    .filter((text) => text !== "")
    .join("; also, ")
    .replaceAll("also, also ", "also ");
}

/** Returns the fixes of the advice, and then those of the other links of the chain and of the cause itself. */
export function needsFor(diagnosis: Diagnosed, causes: RunCauses = []): Need[] {
  const { object, chain, cause } = diagnosis;
  const words = wordsOf(diagnosis, causes);
  const needs = (remedies: Remedies, root?: Root, isAdvised = false): Need[] =>
    listed(remedies)
      .flatMap((remedy) => needOf(remedy, object, isAdvised))
      .map((need) => ({ ...need, ...(cause && "fromUs" in cause && { cause }), ...(root && { root }) }));
  const advised = needs(partsOf(diagnosis, words), chain.at(-1), true);
  if (diagnosis.damage !== undefined) return advised;
  return [
    ...advised,
    ...chain
      .slice(0, -1)
      .toReversed()
      .flatMap((root) => needs(remediesOfRoot(root, words), root)),
    ...(cause && chain.length > 0 ? needs(remediesOfCause(cause.kind, words)) : []),
  ];
}

/** Returns the advice for pods that were not back when their time ran out. What they waited for comes first. */
export function adviceForLatePods(expiry: Expiry, causes: RunCauses = []): string {
  const { object, wait } = expiry;
  return wait
    ? adviceFor({ ...wait, object, field: undefined }, causes)
    : textOf(replacementRemedies(expiry));
}

export function needsForLatePods(expiry: Expiry, causes: RunCauses = []): Need[] {
  const { object, wait } = expiry;
  if (wait) return needsFor({ ...wait, object, field: undefined }, causes);
  return listed(replacementRemedies(expiry)).flatMap((remedy) => needOf(remedy, object));
}

/** Each part is needed, whereas the remedies within one are alternatives. */
function partsOf({ chain, cause, damage }: Diagnosed, words: Words): Remedies[] {
  const { outage, staysOnLostNode, storage } = cause?.facts ?? {};
  const root = chain.at(-1);
  if (damage !== undefined) return [damageOutageRemedies(damage, root)];
  const external = words.kind === "external" ? externalAdvice(cause?.facts ?? {}, words.object) : undefined;
  return [
    staysOnLostNode ? soonerEviction(words.object) : "",
    external ?? (root ? remediesOfRoot(root, words) : cause ? remediesOfCause(cause.kind, words) : ""),
    cause && "fromUs" in cause && root?.kind !== "usersCutOff" ? leaveCluster(cause) : "",
    // These have no root. A step can lose writes, so it follows their other remedies.
    words.kind === "external" || storage || outage === "notRestored"
      ? fix("runbookStep", "", storage?.of)
      : "",
  ];
}

function wordsOf({ object, cause, field }: Diagnosed, causes: RunCauses): Words {
  const { detail = "", effect = "noReadyPod", facts: own = {} } = cause ?? {};
  const facts = factsOfObject(own);
  const services = cause && "fromUs" in cause && { service: cause.of, callee: cause.via ?? cause.of };
  const { kind } = parseSubject(object);
  return { object: subjectText(object), kind, detail, effect, facts, field, causes, ...services };
}

/** If an operator or a store is blamed in place of the cause's own object, the other facts do not describe it. */
function factsOfObject(facts: CauseFacts): CauseFacts {
  const { operator, isolatedStore, partition } = facts;
  if (operator) return { replicas: operator.replicas };
  if (isolatedStore === undefined || partition === undefined) return facts;
  return { replicas: 1, partition, ...(isolatedStore.holdsData && { holdsData: true }) };
}

function remediesOfRoot<Kind extends Root["kind"]>(
  root: Root & { readonly kind: Kind },
  words: Words,
): Remedies {
  const kind: Kind = root.kind;
  const [ofProduct] = productAdvice(words.facts, (product) => product.roots?.[kind]?.(root, words));
  return ofProduct ?? ROOT_REMEDIES[kind](root, words);
}

function remediesOfCause(kind: Cause["kind"], words: Words): Remedies {
  const [ofProduct] = productAdvice(words.facts, (product) => product.causes?.[kind]?.(words));
  return ofProduct ?? CAUSE_REMEDIES[kind](words);
}

/** How much slower commits are on a degraded link, which no other fact shows while the requests still succeed. */
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { nameText } from "../../../base/words.ts";
import type { Fact, FactSources } from "./fact.ts";

/** A longer mean comes from stalls that a failover or the repair may have cut short. */
const STATED_MAX_US = 5 * SECOND;

export function slowCommitFacts({ results }: FactSources): Fact[] {
  const slowed = results.runs.flatMap(({ facts }) => facts.slowedCommits ?? []);
  const [worst] = slowed.sort((a, b) => b.meanUs - a.meanUs);
  if (worst === undefined) return [];
  const { of, meanUs, usualUs } = worst;
  const wait = meanUs > STATED_MAX_US ? `over ${durationText(STATED_MAX_US)}` : durationText(meanUs);
  const sentence = `A commit of ${nameText(of)} waited ${wait} for a replica, instead of ${durationText(usualUs)}.`;
  return [{ severity: "result", of, sentences: [sentence], isEssential: true, isFinding: true }];
}

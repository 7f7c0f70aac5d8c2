/** Says for each environment whether it looks like production, and why. */
import { PRODUCTION } from "../../base/check/production-name.ts";
import type { Exclusion } from "../../base/check/review.ts";
import type { EnvironmentInput } from "../open-environments.ts";

export interface GuessedEnvironment {
  readonly name: string;
  readonly isProduction: boolean;
  /** A full sentence. */
  readonly reason: string;
}

const REASONS: Readonly<Record<Exclusion, string>> = {
  stage: "It is named after development, tests or staging",
  example: "It is in a folder of examples or documentation",
  notDeployed: "A deployed kustomization leaves it out",
};

/** `origins` are the environments that its workloads had when the sources were searched for. */
export function guessEnvironment(
  name: string,
  origins: readonly (Pick<EnvironmentInput, "isProduction" | "exclusion"> | undefined)[],
): GuessedEnvironment {
  const exclusion = origins.every((one) => one?.exclusion !== undefined) ? origins[0]?.exclusion : undefined;
  if (exclusion === undefined) {
    const reason = PRODUCTION.test(name)
      ? "It is named after production."
      : "It is unclear, so it counts as production.";
    return { name, isProduction: true, reason };
  }
  const isProduction = origins.some((one) => one?.isProduction);
  return {
    name,
    isProduction,
    reason: `${REASONS[exclusion]}${isProduction ? ", but nothing else looks like production" : ""}.`,
  };
}

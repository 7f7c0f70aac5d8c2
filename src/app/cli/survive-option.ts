import { InvalidArgumentError, Option } from "commander";
import { SURVIVALS, type Survival } from "../../outages/survivals.ts";
import { storedValue } from "../../scenario/spellings.ts";

export function surviveOption(purpose: string): Option {
  return new Option("--survive <loss...>", `${purpose}; anyZone and anyRegion mean anyCentre and anySite`)
    .choices(SURVIVALS)
    .argParser(survivals);
}

export function drainedOption(purpose: string): Option {
  return new Option("--drained <n>", purpose).argParser(parseWholeNumber);
}

function parseWholeNumber(text: string): number {
  if (/^[0-9]{1,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a whole number.");
}

function survivals(text: string, before: readonly Survival[] = []): readonly Survival[] {
  const survival = storedValue(text, SURVIVALS);
  if (survival !== undefined) return [...before, survival];
  const hint = before.length > 0 && /[./]/.test(text) ? " Put the file before --survive." : "";
  throw new InvalidArgumentError(`Allowed choices are ${SURVIVALS.join(", ")}.${hint}`);
}

/**
 * Decides whether the users of a DNS name have moved when a step that shifts traffic ends.
 *
 * No step can recall an answer from a resolver's cache (RFC 1035, section 3.2.1), so the TTL follows the step. However, a
 * scenario may have added the TTL to the step's `duration`. A step that is long enough is therefore assumed to
 * include it, unless the scenario says otherwise. The doubt `includedTtl` simulates the other reading.
 *
 * For example, with a TTL of 5m, the last users move 7m after the start of a step of 2m, and at the end of a step of 6m.
 */
import type { Micros } from "../../base/units/time.ts";
import { mean } from "../../engine/variates.ts";
import type { ActorModel } from "../model/manual-actions.ts";
import type { DnsEntryPointModel } from "./rules/model.ts";

export function isShiftStep({ kind }: { readonly kind: string }): boolean {
  return kind === "shiftTrafficFrom" || kind === "restoreTrafficTo";
}

export function includesTtl(
  { ttlUs, stepsIncludeTtl = true }: Pick<DnsEntryPointModel, "ttlUs" | "stepsIncludeTtl">,
  stepUs: Micros,
): boolean {
  return stepsIncludeTtl && ttlUs > 0 && stepUs >= ttlUs;
}

/**
 * Whether only their durations show that the steps leave out the TTL. A change that makes them longer, or the TTL shorter, has to
 * state that, or it would gain a TTL for nothing.
 */
export function hasOnlyShortShifts(dns: DnsEntryPointModel, actors: readonly ActorModel[]): boolean {
  const durations = actors.flatMap(({ steps }) =>
    steps.filter(isShiftStep).flatMap(({ takesUs }) => takesUs ?? []),
  );
  return (
    dns.stepsIncludeTtl === undefined &&
    durations.length > 0 &&
    durations.every((duration) => !includesTtl(dns, mean(duration)))
  );
}

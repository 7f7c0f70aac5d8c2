/** Takes the time in which the address of the API moves to another node from the settings of its announcer. */
import { durationText } from "../../base/units/duration-text.ts";
import { formatDuration } from "../../base/units/time.ts";
import { ANNOUNCERS } from "../balancers/registry.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import { API_SERVER_DEFAULTS } from "../defaults.ts";
import { durationUs } from "../scalars.ts";
import type { ControlPlaneInput } from "../schema/control-plane.ts";
import { assumeFact } from "./facts.ts";

/** A shorter time than the default changes nothing, because the clients must still notice their dead connections. */
export function withApiAddressTimer(
  input: ControlPlaneInput,
  written: WrittenObjects,
  context: ObjectContext,
): ControlPlaneInput {
  const { apiServer, mode } = input;
  if (apiServer?.failover !== undefined || mode === "ideal") return input;
  const timers = ANNOUNCERS.flatMap((announcer) => announcer.apiAddressTimers?.(written) ?? []);
  const [timer] = timers.sort((a, b) => b.us - a.us);
  if (timer === undefined || timer.us <= durationUs(API_SERVER_DEFAULTS.failover.uniform.max)) return input;
  if (!context.facts?.use("serviceAddress")) return input;
  const text = `the address of the API leaves a lost node after ${durationText(timer.us)}, from ${timer.source}`;
  assumeFact(context, text, "controlPlane.apiServer.failover");
  return { ...input, apiServer: { ...apiServer, failover: formatDuration(timer.us) } };
}

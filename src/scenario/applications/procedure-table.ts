/** Compiles the table of procedures of a profile or a preset. */
import type { Procedures } from "../../cluster/applications/rules/procedures.ts";
import { durationUs } from "../scalars.ts";
import type { ApplicationProfile, ApplicationSettings } from "../schema/applications.ts";
import type { ProcedureRow } from "../schema/procedures.ts";

/** The commands are those for the profile's own rule and election. Under another, only its refusals still hold. */
export function proceduresOf(
  { procedures = [], rule, overrides = [] }: ApplicationProfile,
  settings: ApplicationSettings,
  mayRewind = true,
): Procedures {
  const fits = [rule, ...overrides].some(
    ({ serves = rule.serves, election = rule.election ?? "members" }) =>
      serves === settings.serves && election === (settings.election ?? "members"),
  );
  return compileProcedures(
    procedures.filter(({ refused }) => fits || refused !== undefined),
    mayRewind,
  );
}

export function compileProcedures(rows: readonly ProcedureRow[], mayRewind = true): Procedures {
  return Object.fromEntries(
    rows.map(
      ({
        step,
        source: _source,
        command: _command,
        pointInTime: _pointInTime,
        refused,
        duration,
        ...effects
      }) => [
        step,
        refused
          ? { refusal: `${refused.because}; instead, ${refused.instead}` }
          : {
              ...effects,
              ...(duration !== undefined && { durationUs: durationUs(duration) }),
              ...(effects.data === "rewound" && !mayRewind && { data: "keptUnlessDiverged" }),
            },
      ],
    ),
  );
}

/** The features for a provider that fails, by itself or together with a centre. */
import type { Draft } from "./draft.ts";

export const PROVIDER_FAILURES = {
  providerFailure: {
    chance: 0.15,
    apply(d: Draft): void {
      const scope = d.pick([{ site: "metro" }, { centre: d.pick(d.centres) }]);
      d.addFailure({ kind: "provider", scope, ...d.sometimes({ launches: "neverJoin" }) });
    },
  },
  providerOutage: {
    chance: 0.15,
    apply(d: Draft): void {
      d.set("providerOutage", {
        for: d.pick(["30s", "4m", "1h"]),
        ...d.sometimes({ launches: "neverJoin" }),
        ...d.sometimes({ in: "sameSite" }),
      });
    },
  },
};

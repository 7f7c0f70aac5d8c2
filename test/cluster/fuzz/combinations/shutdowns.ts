/** The feature for applications that close their port before they exit. */
import type { Draft } from "./draft.ts";

export const SHUTDOWNS = {
  closesEarly: {
    chance: 0.15,
    apply(d: Draft): void {
      const timings = { close: d.pick(["0s", "2s", "1m"]), stop: d.pick(["1s", "20s", "1h"]) };
      d.add("workload.timings", { of: d.pick(["*/*/*", d.web.subject]), ...timings });
    },
  },
};

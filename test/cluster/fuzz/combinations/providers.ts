/** The features of a provider that repairs and upgrades the nodes. */
import { PROVIDER_NAMES } from "../../../../src/kube/providers/table.ts";
import type { Feature } from "./features.ts";

export const PROVIDER_FEATURES: Readonly<Record<string, Feature>> = {
  provider: { chance: 0.15, apply: (d) => d.set("", { provider: d.pick(PROVIDER_NAMES) }) },
  poolSettings: {
    chance: 0.3,
    needs: ["provider"],
    apply: (d) =>
      d.set("", {
        nodeUpgrades: [{ drainsAtOnce: d.pick([2, "50%"]), ...d.sometimes({ drainTimeout: "1m" }) }],
      }),
  },
  repairedNode: {
    chance: 0.6,
    needs: ["provider"],
    // It fails early, so that the provider's repair falls within the run.
    apply: (d) => d.add("failures", { kind: "power", scope: { node: d.pick(d.nodes) }, at: "130s" }),
  },
  providerUpgrade: {
    chance: 0.6,
    needs: ["provider"],
    apply: (d) => {
      const nodes = d.pick([d.machines(), [d.machines(), d.machines()]]);
      const own = {
        ...d.sometimes({ duration: "20s" }),
        ...d.sometimes({ maxSurge: 2 }),
        ...d.sometimes({ drainTimeout: "40s" }),
      };
      d.add("actors", { name: "provider-upgrade", at: d.time(), do: [{ upgrade: { nodes, ...own } }] });
    },
  },
};

import { cumsum, sum } from "d3-array";
import { ROLES } from "../../cluster/applications/rules/model.ts";
import { OFF, ON } from "../../scenario/applications/settings/reader.ts";
import {
  ifSet,
  mayStop,
  minorityOf,
  type SettingRow,
  stops,
} from "../../scenario/applications/settings/row.ts";
import { INNODB_FLUSH_ROW } from "../mysql/settings.ts";

const GALERA_OPTIONS =
  "https://mariadb.com/docs/galera-cluster/reference/wsrep-variable-details/wsrep_provider_options";

export const GALERA_ROWS: readonly SettingRow[] = [
  INNODB_FLUSH_ROW,
  {
    source: GALERA_OPTIONS,
    find: ({ ofStore }) =>
      ["pc.ignore_sb", "pc.ignore_quorum"].flatMap(
        (name) =>
          ifSet(ofStore, [name], ON, (setting) => ({
            setting,
            effect: "both sides of a partition accept writes",
            after: "partition",
          })) ?? [],
      ),
  },
  {
    source: GALERA_OPTIONS,
    find(store) {
      const { members, voters } = store;
      const weights = members
        .filter(({ role }) => ROLES[role].votes)
        .flatMap(({ workload, text }) => Array<number>(workload.replicas).fill(text.count("pc_weight") ?? 1))
        .sort((a, b) => b - a);
      const tolerates = cumsum(weights).filter((lost) => 2 * lost < sum(weights)).length;
      return (
        tolerates < minorityOf(voters) &&
        mayStop(
          store,
          stops("unequal pc.weight", `the quorum can be lost with ${tolerates + 1} of its pods`, tolerates),
        )
      );
    },
  },
  {
    source: GALERA_OPTIONS,
    find: ({ ofStore, holders }) =>
      ifSet(ofStore, ["pc.recovery"], OFF, (setting) => ({
        ...stops(setting, "it needs a manual bootstrap after all pods have stopped", holders - 1),
        after: "jointRestart",
      })),
  },
];

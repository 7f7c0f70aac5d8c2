/** Says in an alternative's file what its design does with the synchronous stores, and which losses can still cost writes. */

import { counted } from "../../../base/text-table.ts";
import { listText, nameText } from "../../../base/words.ts";
import { type Arrangement, primaryCluster } from "../../designs/arrangement.ts";
import type { DesignInput } from "../../designs/input.ts";
import { acrossClustersOf, replicationOf } from "../../designs/replication.ts";
import type { StoreChoice } from "../../designs/stores.ts";
import { confirmsElsewhere, isSynchronous } from "../../designs/synchronous.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { marked } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";

/** Marks the modes that the design changes, and states which losses still cost writes. `rules` are those of its file. */
export function guaranteeNotes(
  design: Arrangement,
  input: DesignInput,
  rules: readonly { readonly of: unknown }[],
): Contribution {
  const synchronous = design.stores.filter(({ store }) => isSynchronous(store));
  const indexOf = ({ store }: StoreChoice): number => rules.findIndex(({ of }) => of === store.of);
  return combined([
    ...synchronous.map((choice) => changedMode(choice, design, input, indexOf(choice))),
    { assumptions: remainingLosses(synchronous, design, input) },
  ]);
}

function changedMode(
  choice: StoreChoice,
  design: Arrangement,
  input: DesignInput,
  ruleIndex: number,
): Contribution {
  const { setting, confirmations } = replicationOf(choice, design, input);
  if (setting === undefined) return {};
  const { of } = choice.store;
  return marked([`applications.rules[${ruleIndex}]`], PLACEHOLDERS.mode, {
    asks: `the mode in this design, where it takes ${counted(confirmations, "replica")} to reach another centre`,
    text: `${setting.mode} replication of ${nameText(of)} to ${confirmations} of its ${choice.replicas} members`,
    field: `applications.rules[${of}].replication.mode`,
    value: setting.mode,
  });
}

function remainingLosses(choices: readonly StoreChoice[], design: Arrangement, input: DesignInput): Guess[] {
  const centres = primaryCluster(design, input);
  const loss = (place: string, losing: readonly StoreChoice[], reason: string): Guess[] => {
    const names = listText(
      losing.map(({ store }) => nameText(store.of)),
      Infinity,
    );
    return losing.length === 0
      ? []
      : [{ text: `${names} can lose writes with ${place}, because ${reason}`, field: "data" }];
  };
  return [
    ...loss(
      centres.length > 1 ? input.homeSite : listText(centres),
      choices.filter((choice) => acrossClustersOf(choice, design, input)?.mode === "async"),
      "the writes wait for no other cluster; with acrossClusters.mode sync, they would stop while none is reachable",
    ),
    ...loss(
      "a centre",
      choices.filter(
        ({ store }) => centres.length > 1 && !store.isPlaced && !confirmsElsewhere(store, centres.length),
      ),
      "the manifests may put the replica that confirms them beside the primary",
    ),
  ];
}

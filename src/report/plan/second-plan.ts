/** Puts the second answer of a plan into words: what costs the nodes, the change, and what it saves. */

import { sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { qualifiedName } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { Blocker } from "../../capacity/blockers.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import type { PlanTotals } from "../../capacity/plan-totals.ts";
import type { PricedPools } from "../../capacity/pools.ts";
import type { Excess } from "../../capacity/savings/excess.ts";
import type { DividedPools, PlanChange, SecondPlan } from "../../capacity/second-plan.ts";
import { FIXED_FILE } from "../../experiments/results/fix-file-names.ts";
import { blockedText, shortQuestion } from "../change-text.ts";
import type { Note } from "../data/report.ts";
import type { PatchNotes } from "../patch-notes.ts";
import { applyCommand, byHandSentences } from "../solution-text.ts";
import { moneyOf } from "./money.ts";
import { byZone, poolKindsOf } from "./zone-counts.ts";

const CAUSES: Readonly<Record<Blocker["cause"], string>> = {
  size: "the large pods of",
  preemptible: "the preemptible pods of DaemonSet",
  spread: "the spread constraint of",
  antiAffinity: "the podAntiAffinity of",
};

/** What follows from a change. Without an entry, its own caveats say it. */
const EFFECTS: Readonly<Partial<Record<PlanChange["cause"], string>>> = {
  preemptible: "That keeps the pods of DaemonSets from being preempted.",
  antiAffinity: "Several of these pods can then share a node or a zone, and fail together.",
};

const PATCH_COUNTS: Readonly<Record<DividedPools["patchCounts"], string>> = {
  planned: "The patch divides today's nodes like that.",
  enough: "The patch does not set these counts.",
  tooLow: "The patch's counts are too low, so add the nodes first.",
};

/** A change names this many of its workloads. plan.json and the patch have all. */
const CHANGED_NAMES_MAX = 8;

export interface ChangesAnswer {
  /** What costs the nodes, and the changes that save them. */
  readonly changes: readonly (Note & { readonly isListItem?: true })[];
  /** The edits that the patch lacks, and the command that tests the changes. */
  readonly aboutChanges: readonly Note[];
}

export function changesAnswer({ report, folder, changedFiles }: MultiPoolPlan): ChangesAnswer {
  const { withChanges, excess, byMonth, ruleCosts } = report;
  const leftOut = leftOutNotes(excess?.leftOut ?? []);
  if (withChanges === undefined) {
    // The sentence about the dearest rule has said why, if the plan without it is at the bound.
    const isExplained =
      excess?.blockers.length === 0 || (ruleCosts && ruleCosts.dearest.without.nodes === excess?.boundNodes);
    const why = excess && !isExplained ? [{ text: excessText(excess, byMonth !== undefined) }] : [];
    const rejected = excess?.blocks
      ? [{ text: `Rejected: fewer nodes with changed manifests. ${blockedText(excess.blocks)}` }]
      : [];
    return { changes: [...why, ...rejected, ...leftOut], aboutChanges: [] };
  }
  const lines = Array.from(
    Map.groupBy(withChanges.changes, ({ cause, summary }) => `${cause} ${summary}`).values(),
    (own) => {
      const first = present(own[0], "a group has a change");
      const change = `${namesOf(own, CHANGED_NAMES_MAX)}: ${first.summary}.`;
      return [
        change,
        ...costsOf(first, own),
        ...questionTexts(own),
        ...own.flatMap(({ manualSteps }) => manualSteps),
      ].join(" ");
    },
  );
  const command = applyCommand(withChanges, folder);
  const toApply =
    withChanges.byHand.length > 0 ? "The patch lacks the edits by hand. To apply it:" : "To apply the patch:";
  return {
    changes: [
      { text: `${leadText(withChanges, report, isCostStated(withChanges, report))}:` },
      ...[...lines, ...countsSentences(withChanges, report)].map((text) => ({
        text,
        isListItem: true as const,
      })),
      ...(command ? [{ text: toApply, command }] : missingPatchNotes(withChanges)),
      ...leftOut,
    ],
    aboutChanges: [
      ...byHandSentences(withChanges).map((text) => ({ text: `By hand: ${text}` })),
      ...(changedFiles ? [{ text: "To test the changed plan:", command: changedFiles.planned.command }] : []),
    ],
  };
}

/** What the top of the plan's patch says. */
export function planPatchNotes(withChanges: SecondPlan, report: MultiPoolPlan["report"]): PatchNotes {
  return {
    title: leadText(withChanges, report),
    changes: withChanges.changes.map((change) => ({
      text: `${qualifiedName(change.of)}: ${change.summary}`,
      costs: costsOf(change, [change]),
      questions: change.questions,
      manualSteps: change.manualSteps,
      edits: change.edits,
    })),
    byHand: withChanges.byHand,
    remarks: [
      ...countsSentences(withChanges, report),
      `${withChanges.divided ? "" : "The patch changes no node count. "}${FIXED_FILE}, in the same folder, has the counts.`,
      ...(withChanges.simulated
        ? []
        : ["Nothing was simulated, so scaling, drains and rollouts are not tested."]),
    ],
  };
}

/** For example `That needs 3 x apps (1+1+1) and 2 x apps-pay (1+1+0). The patch does not set these counts.` */
function countsSentences(
  { divided, alternative }: SecondPlan,
  { byMonth }: MultiPoolPlan["report"],
): string[] {
  if (divided === undefined) return [];
  const { counts } = alternative;
  const workers = divided.pools.filter(({ isControlPlane }) => !isControlPlane);
  const hasTypes = workers.some(({ candidateFor }) => candidateFor !== undefined);
  const kinds = poolKindsOf(workers).filter(({ pools }) => pools.some(({ name }) => counts[name]));
  const sizes = kinds.map((kind) => {
    const zones = byZone(kinds, kind, counts);
    const name = hasTypes && kind.type ? `${kind.type} in ${kind.name}` : kind.name;
    return `${sum(zones)} x ${name}${zones.length > 1 ? ` (${zones.join("+")})` : ""}`;
  });
  return [
    `${byMonth ? "The peak needs" : "That needs"} ${listText(sizes, sizes.length)}. ${PATCH_COUNTS[divided.patchCounts]}`,
  ];
}

function missingPatchNotes({ byHand: [edit] }: SecondPlan): Note[] {
  return edit ? [{ text: `There is no patch: ${edit.reason}.` }] : [];
}

/** Whether the sentence about the dearest rule has named the workloads that the changes relax. */
function isCostStated({ changes }: SecondPlan, { ruleCosts }: MultiPoolPlan["report"]): boolean {
  return changes.every(({ of, cause }) =>
    ruleCosts?.dearest.rules.some(({ kind, name }) => kind === cause && name === of),
  );
}

function leadText(
  { changes, planned, alternative, simulated }: SecondPlan,
  report: MultiPoolPlan["report"],
  omitsCost = false,
): string {
  const result = `${totalsText(alternative, report)} would do${simulated ? ", confirmed by simulation" : ""}`;
  const tenants = changes.filter(({ cause }) => cause === "tenants");
  const ofWorkloads = changes.filter(({ cause }) => cause !== "tenants" && cause !== "scoring");
  const theChanges = ofWorkloads.length === 1 ? "this change" : "these changes";
  if (ofWorkloads.length < changes.length) {
    const means = [
      tenants.length > 0 && `a pool ${tenants.length === 1 ? "of its own" : "each"} for ${namesOf(tenants)}`,
      changes.some(({ cause }) => cause === "scoring") && "a scheduler that packs",
      ofWorkloads.length > 0 && `changes to ${namesOf(ofWorkloads)}`,
    ].filter((text) => text !== false);
    return `With ${means.join(", and ")}, ${result}`;
  }
  if (omitsCost) return `With ${theChanges}, ${result}`;
  const saved = planned.nodes - alternative.nodes;
  const costly = namesOf(changes.filter(({ cause }) => cause !== "preemptible"));
  return `${counted(saved, "node")}${report.byMonth ? " of the peak" : ""} ${saved === 1 ? "is" : "are"} only for ${costly}. With ${theChanges}, ${result}`;
}

/** `alike` are the changes that one line describes. */
function costsOf({ cause, caveats }: PlanChange, alike: readonly PlanChange[]): readonly string[] {
  const victims = alike.flatMap(({ preempts = [] }) => preempts).map((of) => ({ of }));
  if (victims.length > 0)
    return [
      `Instead of needing a gap, these pods then preempt those of ${namesOf(victims)}, which restart on another node.`,
    ];
  const effect = EFFECTS[cause];
  return effect === undefined ? caveats : [effect];
}

function questionTexts(changes: readonly Pick<PlanChange, "questions">[]): string[] {
  return [...new Set(changes.flatMap(({ questions }) => questions.map(shortQuestion)))];
}

function leftOutNotes(changes: NonNullable<Excess["leftOut"]>): Note[] {
  if (changes.length === 0) return [];
  const sentences = [
    `Left out: ${listText(changes.map(({ of, summary }) => `${qualifiedName(of)}: ${summary}`))}.`,
    "By placement, that saves more nodes, but the manifests speak against it.",
    ...questionTexts(changes),
    "If the answer is yes, add --unsafe-fixes.",
  ];
  return [{ text: sentences.join(" ") }];
}

function excessText({ boundNodes, blockers }: Excess, isOfPeak: boolean): string {
  const byCause = Map.groupBy(blockers, ({ cause, rule }) =>
    rule ? `the isolation rule ${rule} of` : CAUSES[cause],
  );
  const causes = Array.from(byCause, ([cause, own]) => `${cause} ${namesOf(own)}`);
  return `By the sums of the requests, ${counted(boundNodes, "node")} would do${isOfPeak ? " at the peak" : ""}. The last node is for ${listText(causes)}.`;
}

function namesOf(all: readonly { readonly of: string }[], most?: number): string {
  return listText([...new Set(all.map(({ of }) => qualifiedName(of)))], most);
}

/** For example `14 nodes ($4,088 a month)` or `52 nodes at the peak (14 to buy, for €462,000)`. */
export function totalsText(
  { nodes, costs, bought, purchases }: PlanTotals,
  prices: Omit<PricedPools, "now">,
): string {
  const money = moneyOf(prices);
  const total = money.format(sum(costs, (cost) => money.shown(cost) + money.fixed));
  if (bought === undefined)
    return (
      counted(nodes, "node") +
      (money.isPriced ? ` (${money.isMonthly ? `${total} a month` : `a cost of ${total}`})` : "")
    );
  const cost = money.isMonthly && `${total} over ${counted(costs.length, "month")}`;
  const details =
    purchases > 0
      ? [`${bought} to buy, for ${money.whole(purchases)}`]
      : [bought > 0 && `${bought} to buy`, cost];
  const text = details.filter(Boolean).join("; ");
  return `${counted(nodes, "node")} at the peak${text && ` (${text})`}`;
}

/** Words the progress of an experiment: which stage of how many is running, and what it has found so far. */

import { counted } from "../../base/text-table.ts";
import type { InMemoryOptions } from "../../experiments/execution/in-memory.ts";
import { PENDING } from "../experiments/pending.ts";

const STAGE_TEXTS: Readonly<Record<string, string>> = {
  [PENDING.placements]: "Trying other placements",
  [PENDING.fixes]: "Searching for fixes",
  [PENDING.margins]: "Searching for margins",
};

type Listeners = Required<
  Pick<InMemoryOptions, "onProgress" | "onPending" | "progressOf" | "onCertainFail" | "onFixTrial">
>;

/** `first` names the main runs, and `parts` follow them. The fraction is that of all stages, or 0 while it is unknown. */
export function stagedProgress(
  first: string,
  parts: readonly string[],
  show: (text: string, fraction: number) => void,
): Listeners {
  // The page's main runs have their yearly downtime already.
  const later = parts.filter((part) => part !== PENDING.costs);
  const count = later.length + 1;
  let stage = { index: 0, runs: 0, total: 0, fraction: 0, activity: "" };
  let certainFail = "";
  const update = (changed: Partial<typeof stage>): void => {
    stage = { ...stage, ...changed };
    const { index, runs, total, fraction, activity } = stage;
    const part = later[index - 1];
    const name = part === undefined ? first : (STAGE_TEXTS[part] ?? `Simulating ${part}`);
    const finished = total > 1 ? `${runs} of ${total} runs` : runs > 0 && total === 0 && counted(runs, "run");
    const sentences = [
      certainFail && `The verdict will be FAIL. ${certainFail}`,
      count > 1 && `Stage ${index + 1} of ${count}.`,
      `${name}${finished ? `: ${finished} finished` : ""}${activity && `. ${activity}`}`,
    ];
    // The search for fixes does not know how many sets of changes it will need.
    show(sentences.filter(Boolean).join(" "), part === PENDING.fixes ? 0 : (index + fraction) / count);
  };
  update({});
  return {
    onProgress: ({ finished, total, running = 0 }) =>
      update({ runs: finished, total, fraction: (finished + running) / total }),
    onPending: (pending) => {
      const index = later.findIndex((part) => pending.includes(part)) + 1;
      if (index > stage.index) update({ index, runs: 0, total: 0, fraction: 0, activity: "" });
    },
    progressOf: () => {
      let reported = 0;
      return ({ finished, total }) => {
        if (finished <= reported) return;
        // A step only estimates its end, and the bar must not run backwards when that moves.
        const fraction = Math.max(stage.fraction, finished / total);
        update({ runs: stage.runs + finished - reported, fraction });
        reported = finished;
      };
    },
    onCertainFail: (headline) => {
      certainFail ||= headline;
      update({});
    },
    onFixTrial: (changes, isConfirmation) => {
      const latest = changes.at(-1)?.replaceAll(" -> ", " → ");
      if (latest === undefined) return;
      const others = changes.length > 1 ? `, with ${counted(changes.length - 1, "other change")}` : "";
      update({ activity: `${isConfirmation ? "Confirming" : "Trying"} “${latest}”${others}` });
    },
  };
}

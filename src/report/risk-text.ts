/** Puts the risks of placements into words. */

import type { ReportedFindings, ReportedRisk } from "../assessment/challenge/reported-risks.ts";
import type { RiskFix, RiskPlacement, WitnessFile } from "../assessment/challenge/risks.ts";
import { present, unreachable } from "../base/assert.ts";
import { commandLine } from "../base/command-line.ts";
import { counted } from "../base/text-table.ts";
import { isDeepEqual } from "../base/units/plain-data.ts";
import { capitalised, listText, nameText } from "../base/words.ts";
import { DATA_METRICS } from "../experiments/runner/objectives.ts";
import type { PlacementHistory } from "../outages/placement-kinds.ts";
import { textOf } from "../remedies/list/remedy.ts";
import { keepPodsApart, PENDING_BEFORE_FAILURE } from "../remedies/list/risks.ts";
import { sourcePlaceText } from "./causes.ts";
import { missClause } from "./miss-text.ts";
import { stateClause } from "./state-text.ts";
import type { Explanation } from "./summary/types.ts";

const HISTORIES: Readonly<Record<PlacementHistory, string>> = {
  new: "in a new cluster",
  upgrade: "after a node upgrade",
  rollout: "after a rollout",
  scaleDown: "after a scale-down",
  daemonUpdate: "after an update of a DaemonSet",
  nodeLoss: "after an earlier node failure",
  centreLoss: "after an earlier outage",
  siteLoss: "after the loss and repair of a site",
  several: "after upgrades, rollouts and outages",
};

const NAMED_MAX = 3;

/** For example `after a node upgrade, 2 of 3 members of shop/zk can be in centre a`. */
export function riskClause(risk: RiskPlacement): string {
  const { state, history, of } = risk;
  const when = [
    ...(state ? [stateClause(state, of)] : []),
    ...(state && history === "new" ? [] : [historyClause(risk)]),
  ];
  return `${when.join(" and ")}, ${placementClause(risk)}`;
}

function historyClause({ history, repaired, kind, of }: RiskPlacement): string {
  if (kind === "preempted") return `after an update of DaemonSet ${nameText(of)}`;
  return repaired === undefined ? HISTORIES[history] : `after the loss and repair of ${repaired}`;
}

function placementClause({ of, kind, count, size, place, dependent = "", missed }: RiskPlacement): string {
  const name = nameText(of);
  const where = `can be ${place.startsWith("node") ? "on" : "in"} ${place}`;
  const part = (noun: string, plural: string): string =>
    size === 1
      ? `the ${noun}`
      : `${count < size ? `${count} of ${size}` : size === 2 ? "both" : `all ${size}`} ${plural}`;
  switch (kind) {
    case "anyPlacement":
      return missClause(present(missed, "a risk without an exposure has a measured miss"));
    case "pods":
      return `${part("only pod", "pods")} of ${name} ${where}`;
    case "running":
      return `${part("only running pod", "running pods")} of ${name} ${where}`;
    case "pending":
      return `${part("only pod", "pods")} of ${name} can be Pending`;
    case "members":
      return `${part("only member", "members")} of ${name} ${where}`;
    case "shard":
      return `${part("only member", "members")} of a shard of ${name} ${where}`;
    case "dependency":
      return `${nameText(dependent)} and ${name}, which it needs, ${where}`;
    case "primary":
      return `${part("primary", "primaries")} of ${name} ${where}`;
    case "standby":
      return `the synchronous standby of ${name} ${where}`;
    case "syncCopies":
      return `the primary of ${name} and its synchronous standby ${where}`;
    case "operator":
      return `the primary of ${name} and its operator ${where}`;
    case "absent":
      return `${place} can have no pod of ${name}`;
    case "crowded":
      return `the pods of ${name}${dependent && ` and ${nameText(dependent)}`} outside ${place} can share a node`;
    case "preempted":
      return `the replacements for ${place} can preempt ${count} of its pods, which cannot use another node`;
    case "unplaced":
      if (of !== "cluster")
        return `${part("only running pod", "running pods")} of ${name} ${where}, while no other node could take ${count === 1 ? "it" : "them"}`;
      return `${counted(count, "pod")} of ${place} can find no other node`;
    default:
      return unreachable(kind);
  }
}

/** Returns a sentence, or "" if nothing was sampled. */
export function sampledText(findings: ReportedFindings | undefined): string {
  return findings?.samples ? `Sampled placements: ${findings.samples}.` : "";
}

/** Whether a store lost its data by a placement of a new cluster, whose risk names a fix. */
export function fixesLoss(
  findings: ReportedFindings | undefined,
  store: string | undefined,
  failure: string | undefined,
): boolean {
  return (findings?.risks ?? [])
    .flatMap(({ fix, history, misses }) => (fix !== null && history === "new" ? misses : []))
    .some(
      (miss) =>
        miss.of === store && miss.failure === failure && DATA_METRICS.includes(miss.objective?.metric ?? ""),
    );
}

/** The command that shows a risk. `folder` is that of the results. */
export function witnessCommand({ file, failure }: WitnessFile, folder?: string): string {
  const flags = failure === undefined ? [] : ["--failure", failure];
  return commandLine(["run", folder === undefined ? file : `${folder}/${file}`, ...flags]);
}

export interface RiskGroup {
  /** The first is described, and its witness is shown. */
  readonly risks: readonly [ReportedRisk, ...ReportedRisk[]];
  readonly sentence: string;
  readonly fix: string;
}

/**
 * Risks with one remedy form one group. `namesPolicy` is set in a comparison of policies, and `hasTryFixes` if the command
 * accepts `--try-fixes`.
 */
export function riskGroups(
  all: readonly ReportedRisk[],
  namesPolicy = false,
  hasTryFixes = false,
): RiskGroup[] {
  const groups = Map.groupBy(
    all,
    ({ candidate, policy, of, fix }) => `${candidate ?? policy} ${fix?.changes ?? of}`,
  );
  // The variants of a study usually share their manifests, and so their risks.
  const repeated = Map.groupBy([...groups.values()], (own) =>
    JSON.stringify(own.map((one) => [one.candidate === undefined && one.policy, riskClause(one), one.fix])),
  );
  return [...repeated.values()].flatMap((same): RiskGroup | [] => {
    const [first, ...others] = same[0] ?? [];
    if (first === undefined) return [];
    const alike =
      others.length === 0 ? "" : `; ${namesOf(others)} ${others.length === 1 ? "is" : "are"} at risk too`;
    const names = same.flatMap(([one]) => one?.candidate ?? (namesPolicy ? first.policy : []));
    const clause = `${names.length === 0 ? "" : `with ${listText(names, NAMED_MAX)}, `}${riskClause(first)}`;
    return {
      risks: [first, ...others],
      sentence: `${capitalised(clause)}${alike}.`,
      fix: fixSentence(first, others, hasTryFixes),
    };
  });
}

function fixSentence(first: ReportedRisk, others: readonly ReportedRisk[], hasTryFixes: boolean): string {
  const names = namesOf([first, ...others]);
  const hint = first.kind === "pending" ? ` ${capitalised(textOf(PENDING_BEFORE_FAILURE))}.` : "";
  if (first.fix === null)
    return `No change was found that removes ${first.of === "cluster" ? "this risk" : `the risk of ${names}`}.${hint}`;
  const lines = [
    ...new Set([first, ...others].flatMap(({ fix }) => fix?.edits.slice(0, 1) ?? []).map(sourcePlaceText)),
  ];
  const change = `${changesText(first.fix)}${lines.length > 0 ? ` (${listText(lines, NAMED_MAX)})` : ""}`;
  const subject = first.of === "cluster" && others.length === 0 ? "" : ` for ${names}`;
  if (first.fix.simulated) return `Fix${subject}: ${change}.`;
  return `Try${subject}: ${change}.${hasTryFixes ? " --try-fixes tests it." : ""}${hint}`;
}

/** The remedy of a risk, for the next step of a verdict. It also names the others of `all` that need the same change. */
export function riskFixText(
  risk: ReportedRisk,
  all: readonly ReportedRisk[],
): Pick<Explanation, "remedy" | "location" | "isSimulated"> {
  const { fix, kind, of } = risk;
  if (fix === null && kind === "anyPlacement")
    return { remedy: "Run the scenario below, which names the cause and its remedy." };
  if (fix === null && risk.isEvenlySpread) return {};
  if (fix === null)
    return {
      remedy: `${capitalised(textOf(kind === "pending" ? PENDING_BEFORE_FAILURE : keepPodsApart(of)))}.`,
    };
  const alike = all.filter((one) => one.of !== of && isDeepEqual(one.fix?.changes, fix.changes));
  const [edit] = fix.edits;
  return {
    remedy: `For ${namesOf([risk, ...alike])}, ${changesText(fix)}.`,
    ...(edit && { location: sourcePlaceText(edit) }),
    ...(fix.simulated && { isSimulated: true }),
  };
}

/** A change that is only advice has no patch, so the reader needs its field. */
function changesText({ changes, edits, simulated }: RiskFix): string {
  const field = "topologySpreadConstraints";
  const isSpread = simulated === false && edits.some(({ path }) => path.includes(field));
  const hasAffinity = edits.some(({ path }) => path.includes("nodeAffinity"));
  const means = hasAffinity ? `, with ${field} and a nodeAffinity` : ` with ${field}`;
  return changes.join("; ") + (isSpread ? means : "");
}

function namesOf(risks: readonly ReportedRisk[]): string {
  return listText(
    risks.map(({ of }) => nameText(of)),
    NAMED_MAX,
  );
}

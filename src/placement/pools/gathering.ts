/**
 * Decides whether planned nodes gather the replicas of an application more than today's nodes do.
 *
 * Where a pod lands depends on chance, unless a required constraint decides it. Both sides are therefore samples of
 * placements. If today's placements all keep a rule, the planned ones must all keep it. If today's differ from each
 * other, the planned ones may be worse by as much as chance explains, so that a plan buys no nodes for luck.
 */
import { meanOf } from "../../base/units/lists.ts";
import type { KnownOutage, NamedLoss } from "../../outages/survivals.ts";
import type { PodLayout } from "../sampling/placer.ts";
import type { ReplicaRule } from "./replica-rules.ts";

/** One placement, and what it becomes in each drain that is checked. */
export interface LayoutSample {
  readonly layout: PodLayout;
  readonly drained?: readonly PodLayout[];
}

/** How well the placements of some nodes keep one rule under the losses of one scope. */
export interface RuleExposure {
  readonly rule: ReplicaRule;
  readonly scope: NamedLoss["scope"];
  readonly isDrained: boolean;
  readonly samples: readonly SampleRisk[];
}

interface SampleRisk {
  /** Higher is worse. It counts the `fatal` losses, or for `spread` the replicas without a domain of their own. */
  readonly severity: number;
  /** The names of the losses that break the rule. For `spread`, they are those of the domains with several replicas. */
  readonly fatal: readonly string[];
}

/** A rule that today's nodes keep, and the planned ones do not. */
export interface Gathering extends Pick<ReplicaRule, "of" | "keeps" | "workloads"> {
  readonly scope: NamedLoss["scope"];
  /** The name of a loss that shows it. */
  readonly lost: string | undefined;
  readonly isDrained: boolean;
}

export function exposuresOf(
  rules: readonly ReplicaRule[],
  losses: readonly NamedLoss[],
  samples: readonly LayoutSample[],
): RuleExposure[] {
  return [...Map.groupBy(losses, ({ scope }) => scope)].flatMap(([scope, own]) => {
    const lossOf = new Map(own.flatMap(({ name, nodes }) => nodes.map((node) => [node, name])));
    return rules.flatMap((rule) => {
      const exposure = (
        isDrained: boolean,
        layoutsOf: (sample: LayoutSample) => readonly PodLayout[],
      ): RuleExposure[] => {
        const risks = samples.flatMap((sample) =>
          layoutsOf(sample)
            .map((layout) => riskOf(rule, layout, lossOf))
            .sort((a, b) => b.severity - a.severity)
            .slice(0, 1),
        );
        return risks.length === 0 ? [] : [{ rule, scope, isDrained, samples: risks }];
      };
      return [...exposure(false, ({ layout }) => [layout]), ...exposure(true, ({ drained = [] }) => drained)];
    });
  });
}

function riskOf(rule: ReplicaRule, layout: PodLayout, lossOf: ReadonlyMap<string, string>): SampleRisk {
  const { keeps, workloads, pods, size, needed } = rule;
  const own = layout.filter(
    ({ workload, pod }) => workloads.includes(workload) && (pods?.includes(pod) ?? true),
  );
  const domains = [...Map.groupBy(own, ({ node }) => lossOf.get(node))];
  const taking = (most: number): string[] =>
    domains.flatMap(([loss, inside]) => (inside.length > most ? (loss ?? []) : []));
  if (own.length < needed) return { severity: size + 1, fatal: [] };
  if (keeps === "spread") return { severity: Math.max(0, size - domains.length), fatal: taking(1) };
  const fatal = taking(own.length - needed);
  return { severity: fatal.length, fatal };
}

/** Returns the first rule that the planned placements keep less well than today's. */
export function gatheringOf(
  today: readonly RuleExposure[],
  planned: readonly RuleExposure[],
): Gathering | undefined {
  const byRule = Map.groupBy(today, ({ rule }) => rule);
  for (const { rule, scope, isDrained, samples } of planned) {
    const before = byRule
      .get(rule)
      ?.find((one) => one.scope === scope && one.isDrained === isDrained)?.samples;
    // If the rule needs every pod, spreading them only makes more losses fatal.
    if (before === undefined || rule.needed >= rule.size) continue;
    const fatal = samples.toSorted((a, b) => b.severity - a.severity)[0]?.fatal ?? [];
    // A StatefulSet that has shrunk cannot be in as many domains as today.
    if (rule.keeps === "spread" && samples.every((one) => one.fatal.length === 0)) continue;
    const fresh = fatal.filter((loss) => before.every((one) => !one.fatal.includes(loss)));
    // Nodes and racks are interchangeable, but a plan must not trade the survival of one centre for that of another.
    const isTraded =
      (scope === "centre" || scope === "site") &&
      rule.keeps !== "spread" &&
      samples.length >= SAMPLES_FOR_ALWAYS &&
      before.every(({ severity }) => severity <= rule.size) &&
      fresh.some((loss) => samples.every((one) => one.fatal.includes(loss)));
    if (!isTraded && !isWorse(samples, before)) continue;
    const { of, keeps, workloads } = rule;
    return { of, keeps, workloads, scope, lost: fresh[0] ?? fatal[0], isDrained };
  }
  return undefined;
}

/** With fewer samples, a loss can be fatal in all of them by chance. */
const SAMPLES_FOR_ALWAYS = 4;
/** The difference of two means that chance explains, in standard errors. */
const ERRORS_MAX = 3;

function isWorse(planned: readonly SampleRisk[], today: readonly SampleRisk[]): boolean {
  const [after = [], before = []] = [planned, today].map((risks) => risks.map(({ severity }) => severity));
  const variance = meanOf(before.map((value) => (value - meanOf(before)) * (value - meanOf(before))));
  const error = Math.sqrt(variance * (1 / after.length + 1 / before.length));
  return Math.min(...after) > Math.max(...before) || meanOf(after) - meanOf(before) > ERRORS_MAX * error;
}

/** Returns the fewest failure domains in which the pods can keep the rule as well as in today's worst placement. */
export function domainsNeeded({ rule: { keeps, size, needed }, samples }: RuleExposure): number {
  const worst = Math.max(...samples.map(({ severity }) => severity));
  if (keeps === "spread") return size - worst;
  return worst > 0 || needed >= size ? 0 : Math.ceil(size / (size - needed));
}

/** Returns the applications that a loss stops in each of the placements. */
export function outagesOf(exposures: readonly RuleExposure[]): KnownOutage[] {
  const outages = exposures.flatMap(({ rule: { of, keeps }, isDrained, samples }): KnownOutage | [] => {
    if (keeps === "spread" || keeps === "syncCopy" || isDrained) return [];
    const lost = samples.every(({ fatal }) => fatal.length > 0) ? samples[0]?.fatal[0] : undefined;
    return lost === undefined ? [] : { kind: keeps === "copy" ? "data" : "quorum", of, lost };
  });
  return outages.filter((one) => outages.find(({ kind, of }) => kind === one.kind && of === one.of) === one);
}

import type { Finding, Severity } from "../../../base/check/result.ts";
import type { AcceptedFinding, ReviewedFinding } from "../../../base/check/review.ts";
import type { Health } from "../../data/report.ts";
import { Badge } from "../common/badge.tsx";

export type ShownFinding = Finding | ReviewedFinding | AcceptedFinding;

export const SEVERITY_HEALTH: Readonly<Record<Severity, Health>> = {
  critical: "down",
  warning: "degraded",
  info: "unknown",
};

const BASELINE_TAGS = { new: "new", worse: "worse", known: "in the baseline" } as const;

/** The severity, and whether the finding is accepted or about an add-on, or how it compares with the baseline. */
export function FindingBadges({ finding }: { readonly finding: ShownFinding }) {
  const tag =
    "accepted" in finding
      ? `${finding.accepted.isNew ? "newly " : ""}accepted`
      : "fails" in finding
        ? finding.baseline && BASELINE_TAGS[finding.baseline.state]
        : "provider's add-on";
  return (
    <>
      <Badge health={SEVERITY_HEALTH[finding.severity]}>{finding.severity}</Badge>
      {finding.present && <span class="check-tag">present state</span>}
      {finding.isOutsideProduction && <span class="check-tag">not production</span>}
      {tag && <span class="check-tag">{tag}</span>}
    </>
  );
}

/** The cause of the finding whose trial is replayed, and its fix. */

import { parseSubject } from "../../../base/metrics/subject.ts";
import { nameText } from "../../../base/words.ts";
import { costText, locationText } from "../../../report/check/words.ts";
import { CopyButton } from "../../../report/ui/common/code.tsx";
import { Button } from "../../../report/ui/common/controls.tsx";
import type { Navigation } from "./navigation.ts";
import type { OpenedFinding } from "./session.ts";

interface FixProps {
  readonly trial: OpenedFinding;
  /** True if the replay is the one with the fix. */
  readonly isApplied: boolean;
  readonly navigation: Navigation;
}

export function FixPanel({ trial: { finding, canCompare }, isApplied, navigation }: FixProps) {
  const { id, subject, why, fix, noFix } = finding;
  // The verdict above is about the Service that suffers most in the trial, which may be another one.
  const service = parseSubject(subject).kind === "service" ? nameText(subject) : undefined;
  return (
    <section class="fix-panel">
      <h3>{fix ? `Fix: ${fix.summary}` : "No fix was found"}</h3>
      {fix === undefined ? (
        <p>
          {why} {noFix}
        </p>
      ) : (
        <>
          <div class="row">
            {canCompare && (
              <Button primary={!isApplied} onClick={() => navigation.open({ finding: id, fix: !isApplied })}>
                {isApplied ? "Show without the fix" : "Compare with the fix"}
              </Button>
            )}
            {fix.patch !== "" && <CopyButton text={fix.patch} label="Copy patch" />}
          </div>
          <p>
            {service ? `For ${service}, with the fix` : "With the fix"}, {fix.result}. {costText(fix)}{" "}
            {fix.caveats?.join(" ")}
          </p>
          {fix.patch !== "" && (
            <>
              <p class="muted">{locationText(fix)}</p>
              <pre>{fix.patch.trimEnd()}</pre>
            </>
          )}
        </>
      )}
    </section>
  );
}

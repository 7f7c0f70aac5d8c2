/** The cause of the finding whose trial is replayed, and its fix. */
import type { Finding } from "../../../base/check/result.js";
import { costText, locationText } from "../../../report/check/words.js";
import { CopyButton } from "../../../report/ui/common/code.js";
import { Button } from "../../../report/ui/common/controls.js";
import type { Navigation } from "./navigation.js";

interface FixProps {
  readonly finding: Finding;
  /** False if there is no trial with the fix, as for a fix that only adds nodes. */
  readonly canCompare: boolean;
  /** True if the replay is the one with the fix. */
  readonly isApplied: boolean;
  readonly navigation: Navigation;
}

export function FixPanel({ finding: { id, why, fix, noFix }, canCompare, isApplied, navigation }: FixProps) {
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
            With the fix, {fix.result}. {costText(fix)} {fix.caveats?.join(" ")}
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

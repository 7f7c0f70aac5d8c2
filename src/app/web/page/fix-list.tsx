/** The search for fixes, its result as a list from which the user chooses, and the fixes that were applied. */
import "./fix-list.css";
import { useState } from "preact/hooks";
import { counted } from "../../../base/text-table.ts";
import { listText } from "../../../base/words.ts";
import { Badge } from "../../../report/ui/common/badge.tsx";
import { Button, Details } from "../../../report/ui/common/controls.tsx";
import { FixItems, FixRemarks, Steps } from "../../../report/ui/pages/fix-items.tsx";
import { changeOfFixes, openWorkOf } from "../fixes/applied.ts";
import type { AssessedFixes, FoundFixes, StudyStep } from "../fixes/messages.ts";
import { toggled } from "../fixes/selection.ts";
import { NO_SELECTION } from "./address.ts";
import type { ViewProps } from "./app.tsx";
import type { ExperimentView } from "./session.ts";

type FixListProps = Pick<ViewProps, "session" | "shown" | "navigation"> & { readonly view: ExperimentView };

const STEP_HINTS: Readonly<Record<StudyStep, string>> = {
  services: "To assess the study with it, enter the replicas and the product in step 1, Services.",
  values: "To assess the study with it, enter the value in step 3, Values.",
};
const STUDY_ADVICE =
  "Follow the cause above, and try other replicas or products in step 1, other centres in step 2, or other nodes, replication and times in step 3.";
const FILES_ADVICE = "Follow the cause above, and try your own change in the files.";

export function FixList(props: FixListProps) {
  const { view, navigation } = props;
  const { searches, fixes } = view.result;
  return (
    <>
      <ProposedChanges {...props} />
      {fixes ? (
        <FoundList {...props} found={fixes} />
      ) : (
        searches.includes("fixes") && (
          <section class="card fixes fix-actions no-print" aria-label="Fixes">
            <Button primary onClick={() => navigation.go({ search: "fixes" })}>
              Find fixes
            </Button>
            <p class="muted">Simulates changes that may give a PASS. You choose which of them to apply.</p>
          </section>
        )
      )}
    </>
  );
}

function FoundList({ session, view, navigation, found }: FixListProps & { readonly found: FoundFixes }) {
  const { fixes, offered } = found;
  const [chosen, setChosen] = useState(offered);
  const [assessments, setAssessments] = useState<Readonly<Record<string, AssessedFixes>>>({});
  const [running, setRunning] = useState<string>();
  const [error, setError] = useState<string>();
  // An assessment is looked up by its selection, so it is never shown for another one.
  const isAll = chosen.length === offered.length && (found.patch !== "" || offered.length === 0);
  const assessed = isAll ? found : assessments[chosen.join()];
  const assess = async (): Promise<void> => {
    setError(undefined);
    setRunning("Assessing your choice");
    const reply = await session.engine.request(
      { kind: "fixes", folder: view.result.folder, choice: view.choice, chosen },
      ({ text }) => setRunning(text),
    );
    setRunning(undefined);
    if (reply.kind === "fixes") setAssessments((known) => ({ ...known, [chosen.join()]: reply }));
    else if (reply.kind === "internalError") setError(`This is a bug in Seatrial: ${reply.error}`);
    else if (reply.kind === "invalid") setError(reply.errors.map(({ text }) => text).join(" "));
  };
  const isStudy = view.generated !== undefined;
  const hintOf = (index: number): string | undefined => {
    const step = found.steps[index];
    return isStudy && step ? STEP_HINTS[step] : undefined;
  };
  const checkboxOf = (index: number) =>
    offered.includes(index) && (
      <input
        type="checkbox"
        checked={chosen.includes(index)}
        onChange={() => setChosen(toggled(chosen, index, fixes))}
      />
    );
  const action = running
    ? { label: "Stop", onClick: () => session.engine.stop() }
    : assessed
      ? {
          label: `Apply ${counted(chosen.length, "change")}`,
          onClick: () => navigation.change(changeOfFixes(found, chosen, assessed.patch, hintOf)),
          disabled: assessed.patch === "",
        }
      : { label: "Assess again", onClick: assess, disabled: chosen.length === 0 };
  const unassessed =
    chosen.length === 0
      ? "No change is chosen"
      : `${chosen.length} of ${counted(fixes.length, "change")} chosen, not assessed yet`;
  return (
    <section class="card fixes no-print" aria-label="Fixes">
      <div role="status">
        <h2>{assessed?.title ?? unassessed}</h2>
        {fixes.length > 0 && (
          <p class="muted">
            {assessed ? assessed.total : "The result and the total price are not known for this choice."}
          </p>
        )}
      </div>
      <FixItems fixes={fixes} checkboxOf={checkboxOf} hintOf={hintOf} />
      <FixRemarks
        texts={[
          assessed?.outcome.join(" ") ?? "",
          ...found.leftOut,
          ...(found.isUnsolved ? adviceOf(found, isStudy) : []),
        ]}
      />
      {offered.length > 0 && (
        <div class="fix-actions">
          {/* One button has all three roles, so that it keeps the focus. */}
          <Button primary={!running} onClick={action.onClick} disabled={action.disabled ?? false}>
            {action.label}
          </Button>
          {running && <progress aria-label="Progress" />}
          <p class="muted">
            {running
              ? `${running} …`
              : `This changes only the page's copy of the files${found.hasWorkByHand ? ", without the work by hand" : ""}.`}
          </p>
        </div>
      )}
      {error && <p role="alert">{error}</p>}
    </section>
  );
}

/** The user of a study has no manifests to edit. */
function adviceOf({ notTried, singleStores }: FoundFixes, isStudy: boolean): string[] {
  if (!isStudy) return [...notTried, FILES_ADVICE];
  const stores = `With one replica, ${listText(singleStores)} cannot fail over. Enter three in step 1, Services.`;
  return [...(singleStores.length > 0 ? [stores] : []), STUDY_ADVICE];
}

/** The list comes from the record in the files, so it outlasts the page's history. Only the work by hand needs that. */
function ProposedChanges({ session, view, shown, navigation }: FixListProps) {
  const [refusal, setRefusal] = useState<string>();
  const { report } = view.result;
  const items = report.kind === "run" ? report.printed.proposals : [];
  // A later change may have entered the work by hand, and may build on the fixes. A new search lists its own work.
  const last = shown.address.changes.at(-1);
  const latest = last?.kind === "patch" && last.source === "fixes" ? last : undefined;
  if (items.length === 0 && latest === undefined) return null;
  const work = latest && view.result.fixes === undefined ? openWorkOf(latest) : [];
  const takeBack = async (): Promise<void> => {
    const diff = await session.takenBack(shown.address, view);
    if (diff === "")
      setRefusal("The files do not say what these values were before. Enter those that you have today.");
    else navigation.change({ kind: "patch", source: "takenBack", items: [], diff });
  };
  const onTakeBack = (): void => {
    if (latest) navigation.go({ ...NO_SELECTION, changes: shown.address.changes.slice(0, -1) });
    else takeBack().catch((error: Error) => setRefusal(error.message));
  };
  return (
    <section class="card fixes fixes-applied no-print" aria-label="Applied fixes">
      <div class="fix-actions">
        <h2>This result includes {counted(items.length, "proposed change")}</h2>
        <Button onClick={onTakeBack}>Take the fixes back</Button>
      </div>
      <p class="muted">
        The result holds only if the real system has what is listed here.
        {view.generated && " To change a single value, enter it in step 1 or 3."}
      </p>
      {refusal && <p role="alert">{refusal}</p>}
      <ul>
        {items.map((item) => (
          <li key={item}>{item}</li>
        ))}
      </ul>
      {work.map(({ text, steps }) => (
        <div key={text} class="fix-body">
          <p>
            <Badge health="degraded">By hand, not included</Badge> {text}
          </p>
          {steps.length > 0 && (
            <Details summary="Show what to do">
              <Steps steps={steps} />
            </Details>
          )}
        </div>
      ))}
    </section>
  );
}

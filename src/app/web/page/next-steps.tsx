/** The way from a first result to a PASS: the user's values, the fixes, the margins, and what to hand over. */
import { countText } from "../../../base/words.js";
import { MarginChart } from "../../../report/ui/charts/margins.js";
import { Button } from "../../../report/ui/common/controls.js";
import type { ViewProps } from "./app.js";
import { saveFiles } from "./reproduce.js";
import { type ExperimentView, filesOf } from "./session.js";

export function NextSteps(props: ViewProps & { readonly view: ExperimentView }) {
  const { view, shown, navigation } = props;
  const { report, assumptions, fields, searches, fixes } = view.result;
  const { search } = view.choice;
  const placeholders = assumptions.filter(({ isPlaceholder }) => isPlaceholder).length;
  if (placeholders + fields.length + searches.length === 0) return null;
  const margins = report.kind === "run" ? report.brief?.margins : undefined;
  const offered = searches.filter((one) => one !== search);
  // Fixes for the placeholders would be those of another company, so the values come first.
  const lacksValues = placeholders > 0 && shown.address.changes.length === 0;
  const next = fixes?.patch ? "apply" : lacksValues ? "values" : offered[0];
  return (
    <>
      <section class="card row next-steps no-print" aria-label="Next steps">
        <p>
          {search === "fixes" ? (
            <b>{fixes?.title ?? "No change was found that gives a PASS"}.</b>
          ) : (
            placeholders > 0 && `These results rest on ${countText(placeholders, "placeholder")}.`
          )}
        </p>
        {fixes?.patch && (
          <Button
            primary
            onClick={() =>
              navigation.change({ kind: "patch", source: "fixes", items: fixes.items, diff: fixes.patch })
            }
          >
            {fixes.hasWorkByHand ? "Apply the patch" : "Apply the fixes"}
          </Button>
        )}
        {placeholders + fields.length > 0 && (
          <Button
            primary={next === "values"}
            onClick={() => (fields.length > 0 ? props.onValues() : props.onEdit())}
          >
            {placeholders > 0 ? "Enter your own values" : "Change the values"}
          </Button>
        )}
        {offered.map((one) => (
          <Button key={one} primary={next === one} onClick={() => navigation.go({ search: one })}>
            Find {one}
          </Button>
        ))}
        <Button onClick={() => print()}>Print the report</Button>
        <Button onClick={() => saveFiles(report.name, filesOf(view))}>Download the study</Button>
      </section>
      {margins && <MarginChart data={margins} />}
    </>
  );
}

/** Says why an address cannot be shown, and offers the way to correct that. */
import { Button } from "../../../report/ui/common/controls.tsx";
import type { ViewProps } from "./app.tsx";
import { Problems } from "./problems.tsx";
import type { FailedView } from "./session.ts";

export function Failure({
  view,
  shown,
  navigation,
  followsEdit,
  onEdit,
}: ViewProps & { readonly view: FailedView }) {
  const steps = new Set(view.errors.flatMap(({ step }) => step ?? []));
  return (
    <section class="card failure" data-health="down" role="alert">
      <h1>{view.title}</h1>
      {view.errors.length > 0 && (
        <Problems errors={view.errors} files={steps.size === 0 ? view.files : []} onEdit={onEdit} />
      )}
      <div class="row">
        {[...steps].map((step) => (
          <Button key={step} primary onClick={() => navigation.go({ step })}>
            Correct the {step}
          </Button>
        ))}
        {shown.key > 1 && (
          <Button onClick={followsEdit ? navigation.undo : () => history.back()}>Go back</Button>
        )}
        {view.files.length > 0 && steps.size === 0 && <Button onClick={() => onEdit()}>Edit files</Button>}
        {view.errors.length === 0 && <Button onClick={() => navigation.go({})}>Run again</Button>}
      </div>
    </section>
  );
}

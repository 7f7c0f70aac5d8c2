/** Chooses which of the user's scenarios to compare as layouts. */
import { useState } from "preact/hooks";
import { Button } from "../../../report/ui/common/controls.tsx";
import { Dialog } from "./dialog.tsx";

interface LayoutsProps {
  /** The paths of all opened scenarios. */
  readonly scenarios: readonly string[];
  /** Those that are selected at first. */
  readonly initial: readonly string[];
  readonly onCompare: (layouts: readonly string[]) => void;
  readonly onClose: () => void;
}

export function LayoutsDialog({ scenarios, initial, onCompare, onClose }: LayoutsProps) {
  const [chosen, setChosen] = useState(initial);
  const toggle = (path: string): void =>
    setChosen(scenarios.filter((one) => chosen.includes(one) !== (one === path)));
  return (
    <Dialog title="Compare layouts" onClose={onClose}>
      <section class="settings-section">
        {scenarios.length < 2 ? (
          <p>
            Each layout is one scenario file, and only one is open. Write another that names it in{" "}
            <code>spec.extends</code> and has only the differences, and open both files together.
          </p>
        ) : (
          <>
            <fieldset>
              <legend class="muted">Select two or more scenarios, one for each layout.</legend>
              {scenarios.map((path) => (
                <label key={path} class="field">
                  <input type="checkbox" checked={chosen.includes(path)} onChange={() => toggle(path)} />
                  {path}
                </label>
              ))}
            </fieldset>
            <div class="row">
              <Button primary disabled={chosen.length < 2} onClick={() => onCompare(chosen)}>
                Compare
              </Button>
            </div>
          </>
        )}
      </section>
    </Dialog>
  );
}

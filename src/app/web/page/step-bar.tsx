/** The steps of a study, in the top bar. */
import "./study-frame.css";
import { capitalised } from "../../../base/words.ts";
import type { Steps } from "./use-steps.ts";

export function StepBar({ steps: { study, open } }: { readonly steps: Steps }) {
  if (study.steps.length < 2) return null;
  const current = study.steps.indexOf(study.step);
  return (
    <nav class="step-bar no-print" aria-label="Steps of the study">
      <ol>
        {study.steps.map((step, index) => (
          <li key={step}>
            <button
              type="button"
              data-number={index + 1}
              aria-current={index === current ? "step" : undefined}
              disabled={!study.isWritten && index > current + 1}
              onClick={() => index !== current && open(step)}
            >
              {capitalised(step)}
            </button>
          </li>
        ))}
      </ol>
    </nav>
  );
}

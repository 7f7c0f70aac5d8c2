/** The changes that a search for fixes has found. The web page adds the controls, and report.html has none. */
import "./fix-items.css";
import type { ComponentChildren } from "preact";
import type { FixItem, FixListData } from "../../fix-list.ts";
import { Badge } from "../common/badge.tsx";
import { Details } from "../common/controls.tsx";
import { Card } from "../common/page.tsx";

export function FixCard({ data }: { readonly data: FixListData }) {
  return (
    <Card title={data.title} note={data.total} class="fixes">
      <FixItems fixes={data.fixes} />
      <FixRemarks texts={[data.outcome.join(" "), ...data.leftOut, ...data.notTried]} />
    </Card>
  );
}

interface FixItemsProps {
  readonly fixes: readonly FixItem[];
  /** Returns the checkbox of a change, if the reader can leave it out. */
  readonly checkboxOf?: (index: number) => ComponentChildren;
  /** Returns a further sentence about work by hand. */
  readonly hintOf?: (index: number) => string | undefined;
}

export function FixItems({ fixes, checkboxOf, hintOf }: FixItemsProps) {
  if (fixes.length === 0) return null;
  return (
    <ul class="fix-items">
      {fixes.map((fix, index) => {
        const { text, price, questions, isByHand, steps } = fix;
        const checkbox = checkboxOf?.(index);
        const Name = checkbox ? "label" : "span";
        const hint = hintOf?.(index);
        return (
          <li key={text} data-by-hand={isByHand}>
            <div class="fix-line">
              <Name class="fix-name">
                {checkbox}
                {isByHand && <Badge health="degraded">By hand</Badge>}
                <b>{text}</b>
              </Name>
              <span class="fix-price muted">{price}</span>
            </div>
            <div class="fix-body">
              {questions.map((question) => (
                <p key={question}>
                  <span class="muted">Check first:</span> {question}
                </p>
              ))}
              {isByHand && <Steps steps={steps} />}
              {hint && <p class="fix-hint">{hint}</p>}
              <FixDetails fix={fix} fixes={fixes} />
            </div>
          </li>
        );
      })}
    </ul>
  );
}

export function FixRemarks({ texts }: { readonly texts: readonly string[] }) {
  return (
    <>
      {texts.filter(Boolean).map((text) => (
        <p key={text} class="fix-remark">
          {text}
        </p>
      ))}
    </>
  );
}

export function Steps({ steps }: { readonly steps: readonly string[] }) {
  if (steps.length < 2) return steps.length > 0 ? <p>{steps[0]}</p> : null;
  return (
    <ol>
      {steps.map((step) => (
        <li key={step}>{step}</li>
      ))}
    </ol>
  );
}

function FixDetails({ fix, fixes }: { readonly fix: FixItem; readonly fixes: readonly FixItem[] }) {
  const { text, isByHand, steps, notes, needs, diff } = fix;
  if (isByHand && notes.length === 0) return null;
  const summary = (
    <>
      {isByHand ? "Show what was simulated" : "Show the change"}
      <span class="visually-hidden">: {text}</span>
    </>
  );
  return (
    <Details summary={summary}>
      {needs.length > 0 && (
        <p>
          It needs these changes, which the diff includes:{" "}
          {needs.map((index) => fixes[index]?.text).join("; ")}.
        </p>
      )}
      {diff.map((file) => (
        <Diff key={file.path} {...file} />
      ))}
      {notes.length > 0 && <p>{notes.join(" ")}</p>}
      {!isByHand && steps.length > 0 && (
        <div>
          <b>In the real system</b>
          <Steps steps={steps} />
        </div>
      )}
    </Details>
  );
}

const LINE_TAGS = { "+": "ins", "-": "del" } as const;

function Diff({ path, hunks }: FixItem["diff"][number]) {
  return (
    <figure class="diff">
      <figcaption>
        <code>{path}</code>
      </figcaption>
      {hunks.map((lines, hunk) => (
        <pre key={hunk}>
          {lines.map((line, index) => {
            const mark = line.charAt(0);
            const Line = mark === "+" || mark === "-" ? LINE_TAGS[mark] : "span";
            return (
              <Line key={index}>
                <code>{mark}</code>
                <code>{line.slice(1)}</code>
              </Line>
            );
          })}
        </pre>
      ))}
    </figure>
  );
}

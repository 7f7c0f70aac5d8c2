/** The top of every page: the answer in one sentence, up to four large numbers, and what was assumed. */
import "./verdict.css";
import type { ComponentChildren } from "preact";
import type { LargeNumber, VerdictData } from "../../data/report.js";
import { STATUS_LABELS } from "../../summary/prose.js";
import { countText } from "../../words.js";
import { Badge, HealthIcon, STATUS_HEALTH } from "../common/badge.js";

/** Longer texts get a smaller font, so that the verdict keeps its height. */
const LONG_HEADLINE = 110;
const LONG_VALUE = 9;

/** `children` are placed below the sentences. */
export function Verdict(props: VerdictData & { readonly children?: ComponentChildren }) {
  const { status, label = STATUS_LABELS[status], question, headline, detail, numbers, assumptions } = props;
  return (
    <section class="card verdict" data-status={status} aria-label="Verdict">
      {question && <p class="verdict-question">{question}</p>}
      <div class="verdict-text">
        <h1 data-long={headline.length > LONG_HEADLINE}>
          {label && (
            <>
              <Badge health={STATUS_HEALTH[status]} solid>
                {label}
              </Badge>{" "}
            </>
          )}
          {unbroken(headline)}
        </h1>
        {detail && <p class="verdict-detail">{unbroken(detail)}</p>}
        {assumptions.length > 0 && <Assumptions assumptions={assumptions} />}
        {props.children}
      </div>
      {numbers.length > 0 && (
        <dl class="verdict-numbers">
          {numbers.map((number) => (
            <KeyFigure key={number.label} {...number} />
          ))}
        </dl>
      )}
    </section>
  );
}

function KeyFigure({ label, value, notes, health }: LargeNumber) {
  return (
    <div data-health={health}>
      <dt>{label}</dt>
      <dd class="verdict-value" data-long={value.length > LONG_VALUE}>
        <span>{unbroken(value)}</span>
        {health && health !== "unknown" && <HealthIcon health={health} />}
      </dd>
      <dd class="verdict-notes">
        {notes.map((note) => (
          <p key={note}>{unbroken(note)}</p>
        ))}
      </dd>
    </div>
  );
}

function Assumptions({ assumptions }: Pick<VerdictData, "assumptions">) {
  return (
    <details class="verdict-assumptions">
      <summary>
        <b>{countText(assumptions.length, "assumption")}</b> <span>{assumptions.join("; ")}</span>
      </summary>
      <ul>
        {assumptions.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </details>
  );
}

/** Keeps `6m 27s` and `99.5 %` on one line. */
function unbroken(text: string): ComponentChildren {
  return text.split(/(\d+[dhm](?: \d+[hms])+|[\d.]+ %)/).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <span key={index} class="verdict-quantity">
        {part}
      </span>
    ),
  );
}

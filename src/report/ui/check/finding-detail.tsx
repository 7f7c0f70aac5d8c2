/** One finding: its cause, its figures with and without the fix, the patch, and how to replay it. */
import type { Figures, Finding } from "../../../base/check/result.ts";
import { TRIAL_NOUNS } from "../../../base/check/result.ts";
import { amountText, percentText } from "../../../base/metrics/metric-text.ts";
import { secondsText } from "../../../base/units/duration-text.ts";
import { factsOf, locationText } from "../../check/words.ts";
import { CodeBlock } from "../common/code.tsx";
import { Button } from "../common/controls.tsx";
import { FindingBadges, type ShownFinding } from "./badges.tsx";

export interface FindingActions {
  /** Adds a button that replays the finding's trial. */
  readonly onReplay?: ((finding: Finding) => void) | undefined;
  /** Adds a button that compares the trial with and without the fix, if the fix is a patch. */
  readonly onCompare?: ((finding: Finding) => void) | undefined;
}

const LIST_MAX = 20;

export function FindingDetail({
  finding,
  onReplay,
  onCompare,
}: { readonly finding: ShownFinding } & FindingActions) {
  const { title, rule, fix, replay } = finding;
  const facts = [
    ...("accepted" in finding ? [{ label: "Accepted", text: finding.accepted.reason }] : []),
    ...factsOf(finding, LIST_MAX),
  ];
  return (
    <article class="card check-detail">
      <div class="check-badges">
        <FindingBadges finding={finding} />
        <span class="muted">
          {rule} · {locationText(finding)}
        </span>
        <span class="card-actions">
          {onReplay && replay && <Button onClick={() => onReplay(finding)}>Replay</Button>}
          {onCompare && replay && Boolean(fix?.patch) && (
            <Button primary onClick={() => onCompare(finding)}>
              Compare with the fix
            </Button>
          )}
        </span>
      </div>
      <h2>{title}</h2>
      <div class="check-detail-columns">
        <div>
          <dl class="check-facts">
            {facts.map(({ label, text }) => (
              <div key={label}>
                <dt>{label}</dt>
                <dd>{text}</dd>
              </div>
            ))}
          </dl>
          {replay && <BeforeAndAfter finding={finding} />}
        </div>
        <div>
          {fix?.patch && (
            <>
              <h3>Patch</h3>
              <CodeBlock text={fix.patch.trimEnd()} />
            </>
          )}
          {!onReplay && replay && (
            <>
              <h3>Replay the trial</h3>
              <CodeBlock text={replay} />
            </>
          )}
        </div>
      </div>
    </article>
  );
}

interface Measure {
  readonly label: string;
  /** The harm: more is worse. */
  readonly value: (figures: Figures) => number;
  readonly text: (value: number, figures: Figures) => string;
}

const lasting = (seconds: number, { untilRepair }: Figures): string =>
  `${secondsText(seconds)}${untilRepair && seconds > 0 ? ", to the end of the trial" : ""}`;

const MEASURES: readonly Measure[] = [
  {
    label: "Finishes",
    value: ({ neverEnds }) => Number(neverEnds),
    text: (value) => (value > 0 ? "never" : "yes"),
  },
  { label: "Completely down", value: ({ downSeconds }) => downSeconds, text: lasting },
  { label: "Requests fail for", value: ({ degradedSeconds }) => degradedSeconds, text: lasting },
  { label: "Highest error rate", value: ({ lowestSuccessRate }) => 1 - lowestSuccessRate, text: percentText },
  {
    label: "Failed requests",
    value: ({ failedRequests }) => failedRequests,
    text: (value) => amountText(value, "requests"),
  },
  { label: "Missing pods", value: ({ missingPods }) => missingPods, text: String },
];

function BeforeAndAfter({ finding: { trial, figures, fix } }: { readonly finding: Finding }) {
  const columns = [
    { title: "Now", figures, health: "down" },
    ...(fix
      ? [{ title: "With the fix", figures: fix.figures, health: fix.resolves ? "ok" : "degraded" }]
      : []),
  ];
  const rows = MEASURES.map((measure) => ({
    ...measure,
    highest: Math.max(...columns.map((column) => measure.value(column.figures))),
  })).filter(({ highest }) => highest > 0);
  if (rows.length === 0) return null;
  return (
    <table class="check-figures">
      <thead>
        <tr>
          <th scope="col">Simulated {TRIAL_NOUNS[trial.kind]}</th>
          {columns.map(({ title }) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ label, value, text, highest }) => (
          <tr key={label}>
            <th scope="row">{label}</th>
            {columns.map((column) => (
              <td key={column.title} data-health={column.health}>
                {text(value(column.figures), column.figures)}
                {fix && <span class="check-bar" style={{ "--fraction": value(column.figures) / highest }} />}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

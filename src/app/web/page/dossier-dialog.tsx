/** Lets the user run a study's alternatives before the dossier is printed. */
import "./dossier-dialog.css";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Badge } from "../../../report/ui/common/badge.tsx";
import { Button } from "../../../report/ui/common/controls.tsx";
import { Prose } from "../../../report/ui/common/prose.tsx";
import { StatusBadge } from "../../../report/ui/pages/printed-parts.tsx";
import type { StudyAlternative } from "../dossier/alternatives.ts";
import type { AlternativeResult, AlternativeResults, StudyState } from "../dossier/results.ts";
import { Dialog } from "./dialog.tsx";
import type { Engine, FinalReply } from "./engine-client.ts";
import { runOnPage } from "./page-advice.ts";

export interface Study extends StudyState {
  readonly alternatives: readonly StudyAlternative[];
}

interface DossierDialogProps {
  readonly study: Study;
  /** The overall verdict that would be printed. */
  readonly verdict: ComponentChildren;
  readonly results: AlternativeResults;
  readonly engine: Engine;
  readonly onClose: () => void;
}

interface Running {
  readonly topic: StudyAlternative["topic"];
  readonly text: string;
  readonly fraction: number;
}

export function DossierDialog({ study, verdict, results, engine, onClose }: DossierDialogProps) {
  const [skipped, setSkipped] = useState<readonly string[]>([]);
  const [running, setRunning] = useState<Running>();
  const isRunning = useRef(false);
  const stop = (): void => {
    if (isRunning.current) engine.stop();
  };
  useEffect(() => stop, []);
  const open = study.alternatives.filter(({ topic }) => results.get(study, topic).outcome.kind === "absent");
  const chosen = open.filter(({ topic }) => !skipped.includes(topic));

  const run = async (): Promise<void> => {
    isRunning.current = true;
    for (const [index, { topic, title, paths, eachFailure }] of chosen.entries()) {
      const show = (step: string, fraction: number): void =>
        setRunning({ topic, text: `${index + 1} of ${chosen.length}, ${title}: ${step} …`, fraction });
      show("Starting", 0);
      const request = { kind: "dossier", files: study.files, paths, eachFailure } as const;
      const reply = await engine.request(request, ({ text, fraction }) => show(text, fraction));
      results.set(study, topic, resultOf(reply));
      if (reply.kind === "stopped") break;
    }
    isRunning.current = false;
    setRunning(undefined);
  };

  const canRun = running === undefined && chosen.length > 0;
  return (
    <Dialog title="Print the dossier" holdsInput={running !== undefined} onClose={onClose}>
      <p class="muted">
        Add these parts to the result. They use your values and fixes. What you do not run is printed as not
        covered.
      </p>
      <ul class="dossier-parts">
        {study.alternatives.map((alternative) => {
          const { topic, title, question } = alternative;
          const isOpen = open.includes(alternative);
          return (
            <li key={topic}>
              <label>
                <input
                  type="checkbox"
                  checked={!isOpen || chosen.includes(alternative)}
                  disabled={!isOpen || running !== undefined}
                  onChange={({ currentTarget: { checked } }) =>
                    setSkipped(checked ? skipped.filter((other) => other !== topic) : [...skipped, topic])
                  }
                />
                <b>{title}</b> <span class="muted">{question}</span>
              </label>
              {running !== undefined && running.topic === topic ? (
                <progress
                  key={running.fraction > 0}
                  aria-label={title}
                  {...(running.fraction > 0 && { value: running.fraction })}
                />
              ) : (
                <Outcome {...results.get(study, topic)} />
              )}
            </li>
          );
        })}
      </ul>
      {verdict}
      <div class="dossier-actions">
        <span class="muted" role="status">
          {running?.text}
        </span>
        {/* One element is both buttons, so that it keeps the focus. */}
        <Button
          primary={canRun}
          aria-disabled={!canRun && running === undefined}
          onClick={running ? stop : run}
        >
          {running ? "Stop" : "Run the selected parts"}
        </Button>
        <Button primary={!canRun && running === undefined} onClick={() => print()}>
          {open.length === study.alternatives.length ? "Print without them" : "Print"}
        </Button>
      </div>
    </Dialog>
  );
}

const ERRORS_MAX = 3;

function Outcome({ outcome, errors = [] }: AlternativeResult) {
  if (outcome.kind === "absent")
    return (
      <>
        {outcome.reason !== "notRun" && (
          <Badge health="unknown">{outcome.reason === "stopped" ? "Stopped" : "Has errors"}</Badge>
        )}
        {errors.slice(0, ERRORS_MAX).map((text) => (
          <p key={text}>
            <code>{text}</code>
          </p>
        ))}
      </>
    );
  return (
    <>
      {outcome.kind === "run" ? (
        <StatusBadge {...outcome.run.verdict} />
      ) : (
        <Badge health="unknown">Compared</Badge>
      )}
      <p>
        <Prose text={(outcome.kind === "run" ? outcome.run.printed : outcome.layouts).statement} />
      </p>
    </>
  );
}

function resultOf(reply: FinalReply): AlternativeResult {
  switch (reply.kind) {
    case "dossier": {
      const { outcome } = reply;
      // Only a generated study has alternatives.
      return {
        outcome: outcome.kind === "run" ? { ...outcome, run: runOnPage(outcome.run, true) } : outcome,
      };
    }
    case "stopped":
      return { outcome: { kind: "absent", reason: "stopped" } };
    case "invalid":
      return { outcome: { kind: "absent", reason: "invalid" }, errors: reply.errors.map(({ text }) => text) };
    default:
      return {
        outcome: { kind: "absent", reason: "error" },
        errors: ["error" in reply ? reply.error : reply.kind],
      };
  }
}

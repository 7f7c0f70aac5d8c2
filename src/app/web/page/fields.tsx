/** The form fields of the settings and of the inspector's actions. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { parseDuration, SECOND } from "../../../base/units/time.ts";
import { Button } from "../../../report/ui/common/controls.tsx";
import type { ScalableWorkload } from "../changeable.ts";
import { type Change, secondsText } from "../changes.ts";

/** What a control needs to make a change at the selected time. */
export interface ChangeProps {
  /** In whole seconds. It is undefined at the end of the run, when a change could have no effect. */
  readonly atSeconds: number | undefined;
  readonly onChange: (change: Change) => void;
}

interface NumberFormProps {
  readonly label: ComponentChildren;
  readonly initial: number;
  readonly min: number;
  /** If true, the number is in seconds, and may be typed as any duration. */
  readonly isDuration?: boolean;
  /** Each button submits the number. One without `onSubmit` is disabled. */
  readonly buttons: readonly {
    readonly text: string;
    readonly onSubmit: ((value: number) => void) | undefined;
  }[];
  /** Further controls, after the number. */
  readonly children?: ComponentChildren;
}

/** A whole number that the browser validates before it is submitted. */
export function NumberForm({ label, initial, min, isDuration, buttons, children }: NumberFormProps) {
  const [text, setText] = useState(isDuration ? secondsText(initial) : String(initial));
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    buttons.find((button) => button.text === event.submitter?.textContent)?.onSubmit?.(numberIn(text));
  };
  return (
    <form class="row" onSubmit={submit}>
      <label class="field">
        {label}
        <input
          {...(!isDuration && { type: "number", min, step: 1 })}
          required
          value={text}
          onInput={({ currentTarget }) => {
            if (isDuration) currentTarget.setCustomValidity(durationError(currentTarget.value, min));
            setText(currentTarget.value);
          }}
        />
      </label>
      {children}
      {buttons.map((button) => (
        <Button key={button.text} type="submit" disabled={button.onSubmit === undefined}>
          {button.text}
        </Button>
      ))}
    </form>
  );
}

/** A duration gives its seconds. Returns NaN if the text is neither a number nor a duration. */
function numberIn(text: string): number {
  const us = parseDuration(text.trim());
  return us === undefined ? Number(text) : us / SECOND;
}

/** Returns "" if the text is valid. */
function durationError(text: string, minSeconds: number): string {
  const seconds = numberIn(text);
  return Number.isSafeInteger(seconds) && seconds >= minSeconds
    ? ""
    : `expected a duration of whole seconds, at least ${secondsText(minSeconds)}, got "${text}"`;
}

/** Returns the handler of a button that makes a change at the selected time, or undefined if it cannot. */
export function changeAt(
  { atSeconds, onChange }: ChangeProps,
  changeOf: (value: number, atSeconds: number) => Change,
): ((value: number) => void) | undefined {
  return atSeconds === undefined ? undefined : (value) => onChange(changeOf(value, atSeconds));
}

/** Returns a handler that makes its changes in this cluster. */
export function changeIn(
  cluster: string | undefined,
  onChange: ChangeProps["onChange"],
): ChangeProps["onChange"] {
  return (change) => onChange(cluster === undefined ? change : { ...change, cluster });
}

export function ReplicasForm({ workload, ...props }: ChangeProps & { readonly workload: ScalableWorkload }) {
  const { kind, name, subject, replicas } = workload;
  const onSubmit = changeAt(props, (value, atSeconds) => ({
    kind: "scale",
    workload: kind,
    name,
    replicas: value,
    atSeconds,
  }));
  return (
    <NumberForm
      key={`${subject} ${replicas}`}
      label={<code>replicas</code>}
      initial={replicas}
      min={0}
      buttons={[{ text: "Scale", onSubmit }]}
    />
  );
}

import "./controls.css";
import type { ComponentChildren, ComponentProps } from "preact";

type ButtonProps = ComponentProps<"button"> & { readonly primary?: boolean };

export function Button({ primary = false, ...props }: ButtonProps) {
  return <button type="button" class={primary ? "button button-primary" : "button"} {...props} />;
}

interface SelectProps<Value> {
  readonly label: string;
  /** Shows the label to screen readers only. */
  readonly hideLabel?: boolean;
  readonly value: Value;
  readonly options: readonly { readonly value: Value; readonly label: string }[];
  readonly onChange: (value: Value) => void;
}

export function Select<Value>({ label, hideLabel, value, options, onChange }: SelectProps<Value>) {
  return (
    <label class="select">
      <span class={hideLabel ? "visually-hidden" : "muted"}>{label}</span>
      <select
        value={options.findIndex((option) => option.value === value)}
        onChange={({ currentTarget }) => {
          const option = options[currentTarget.selectedIndex];
          if (option !== undefined) onChange(option.value);
        }}
      >
        {options.map((option, index) => (
          <option key={option.label} value={index}>
            {option.label}
          </option>
        ))}
      </select>
    </label>
  );
}

interface DetailsProps {
  readonly summary: ComponentChildren;
  readonly open?: boolean;
  readonly children: ComponentChildren;
}

/** A section that the reader can unfold. It is always unfolded on paper. */
export function Details({ summary, open, children }: DetailsProps) {
  return (
    <details class="details" open={open}>
      <summary>{summary}</summary>
      <div class="details-body">{children}</div>
    </details>
  );
}

interface TooltipProps {
  /** The position of the pointer in the window, as in `clientX` and `clientY`. */
  readonly x: number;
  readonly y: number;
  readonly children: ComponentChildren;
}

/** Opens towards the middle of the window, so that it stays visible. */
export function Tooltip({ x, y, children }: TooltipProps) {
  return (
    <div
      class="tooltip"
      role="tooltip"
      data-left={x > innerWidth / 2}
      data-above={y > innerHeight / 2}
      style={{ "--x": `${x}px`, "--y": `${y}px` }}
    >
      {children}
    </div>
  );
}

/** Health as a colour together with a shape and a text, so that colour is never the only signal. */
import "./badge.css";
import type { ComponentChildren } from "preact";
import type { Health } from "../../data/report.ts";
import type { Headline } from "../../summary/types.ts";

export const STATUS_HEALTH: Readonly<Record<Headline["status"], Health>> = {
  pass: "ok",
  warn: "degraded",
  fail: "down",
  none: "unknown",
};

/** A tick, an exclamation mark, a cross and a dash, as stroked paths in a box of 12 by 12. */
export const HEALTH_PATHS: Readonly<Record<Health, string>> = {
  ok: "M2 6.5 5 9.5 10 3",
  degraded: "M6 1.5v5.5M6 10.3v.2",
  down: "M2.5 2.5l7 7M9.5 2.5l-7 7",
  unknown: "M2.5 6h7",
};

export function HealthIcon({ health }: { readonly health: Health }) {
  return (
    <svg class="health-icon" data-health={health} viewBox="0 0 12 12" aria-hidden="true">
      <path d={HEALTH_PATHS[health]} />
    </svg>
  );
}

interface BadgeProps {
  readonly health: Health;
  readonly solid?: boolean;
  readonly children: ComponentChildren;
}

export function Badge({ health, solid = false, children }: BadgeProps) {
  return (
    <span class={solid ? "badge badge-solid" : "badge"} data-health={health}>
      <HealthIcon health={health} />
      {children}
    </span>
  );
}

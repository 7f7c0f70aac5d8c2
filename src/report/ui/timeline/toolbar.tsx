/** The controls above and below the timeline's picture. */
import type { Mark, TimeRange } from "../../data/timeline-types.ts";
import { Button, Select } from "../common/controls.tsx";
import { timeText } from "./axis.ts";
import type { Curve } from "./curves.ts";
import type { Navigation } from "./use-navigation.ts";
import { SPEEDS } from "./use-player.ts";

interface ControlsProps {
  readonly navigation: Navigation;
}

export function PlayControls({ navigation, hasMarks }: ControlsProps & { readonly hasMarks: boolean }) {
  const { player, stepToEvent } = navigation;
  return (
    <span class="timeline-group no-print">
      {player && (
        <>
          <Button primary onClick={player.toggle}>
            <Icon path={player.isPlaying ? "M2 1h3v10H2zM7 1h3v10H7z" : "M2 1l9 5-9 5z"} />
            <span class="timeline-play">{player.isPlaying ? "Pause" : "Play"}</span>
          </Button>
          <Select
            label="Speed"
            hideLabel
            value={player.speed}
            options={SPEEDS.map((speed) => ({ value: speed, label: `${speed}×` }))}
            onChange={player.setSpeed}
          />
        </>
      )}
      {hasMarks && (
        <>
          <Button aria-label="Previous event" title="Previous event (P)" onClick={() => stepToEvent(-1)}>
            <Icon path="M2 2h2v8H2zM10 2v8L4 6z" />
          </Button>
          <Button title="Next event (N)" onClick={() => stepToEvent(1)}>
            Next event
          </Button>
        </>
      )}
    </span>
  );
}

/** The last event before the cursor, which says what "Next event" has moved to. */
export function LastEvent({ navigation, marks }: ControlsProps & { readonly marks: readonly Mark[] }) {
  const { seconds = -1, range, player } = navigation;
  const last = marks.findLast(({ at }) => at <= seconds);
  const text = marks.flatMap((mark) => (mark.at === last?.at ? mark.text : [])).join("; ");
  return (
    <span class="timeline-last-event no-print" aria-live={player?.isPlaying ? "off" : "polite"} title={text}>
      {last && <span class="muted">{timeText(last.at, range)}</span>} {text}
    </span>
  );
}

export function ZoomControls({ navigation: { range, opening, extent, zoom, setRange } }: ControlsProps) {
  const shows = ({ from, to }: TimeRange): boolean => from === range.from && to === range.to;
  return (
    <span class="timeline-group no-print">
      <Button aria-label="Zoom in" title="Zoom in (+)" onClick={() => zoom(1 / 2)}>
        +
      </Button>
      <Button aria-label="Zoom out" title="Zoom out (-)" onClick={() => zoom(2)}>
        −
      </Button>
      {shows(opening) ? (
        <Button disabled={shows(extent)} onClick={() => setRange(extent)}>
          Whole run
        </Button>
      ) : (
        <Button title="Reset zoom (0)" onClick={() => setRange(opening)}>
          Reset zoom
        </Button>
      )}
    </span>
  );
}

interface LegendProps {
  readonly curves: readonly Curve[];
  readonly visible: readonly Curve[];
  readonly onToggle: (curve: Curve) => void;
}

export function Legend({ curves, visible, onToggle }: LegendProps) {
  return (
    <span class="timeline-legend">
      {curves.map((curve) => (
        <button
          key={curve.key}
          type="button"
          aria-pressed={visible.includes(curve)}
          onClick={() => onToggle(curve)}
        >
          <svg width="20" height="12" aria-hidden="true">
            <path
              class="timeline-curve"
              data-kind={curve.kind}
              data-colour={curve.colour}
              d={curve.kind === "band" ? "M0 1h20v10H0z" : "M0 6h20"}
            />
          </svg>
          {curve.label}
        </button>
      ))}
    </span>
  );
}

function Icon({ path }: { readonly path: string }) {
  return (
    <svg class="timeline-icon" viewBox="0 0 12 12" aria-hidden="true">
      <path d={path} />
    </svg>
  );
}

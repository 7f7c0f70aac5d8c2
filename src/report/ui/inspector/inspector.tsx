/** Shows the state of the selected thing at the cursor's time, why it is so, and how it came about. */
import "./inspector.css";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { capitalised } from "../../../base/words.ts";
import type { Lane } from "../../data/timeline-types.ts";
import type { Fact, ItemList } from "../../playback/findings.ts";
import { inspect } from "../../playback/inspection.ts";
import { lanesOf } from "../../playback/lanes.ts";
import type { Playback } from "../../playback/playback.ts";
import { type Selection, selectionKey } from "../../playback/selection.ts";
import { stateAt } from "../../playback/state.ts";
import { Badge, HealthIcon } from "../common/badge.tsx";
import { LaneStrips, RecentEvents } from "./history.tsx";

export interface InspectorProps {
  readonly playback: Playback;
  readonly seconds: number;
  /** Without a selection, the inspector explains the main harm at that time. */
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined) => void;
  /** Called when the reader clicks the time of an event. */
  readonly onTime?: ((seconds: number) => void) | undefined;
  /** Buttons that change the run, such as one that fails the selected node. */
  readonly actions?: ComponentChildren;
  /** A more detailed explanation, such as why each node rejects a pod. */
  readonly why?: ComponentChildren;
  /** A change that prevents the harm. It replaces the general advice. */
  readonly fix?: ComponentChildren;
  /** How each component sees the selected node. */
  readonly views?: readonly Lane[] | undefined;
}

type OnSelect = Pick<InspectorProps, "onSelect">;

export function Inspector(props: InspectorProps) {
  const { playback, seconds, selection, onSelect, onTime, actions, why, fix, views = [] } = props;
  const key = selectionKey(selection);
  const lanes = useMemo(() => (selection === undefined ? [] : lanesOf(playback, selection)), [playback, key]);
  const { heading, navigate } = useNavigation(key, onSelect);
  if (seconds >= (playback.truncatedSeconds ?? Number.POSITIVE_INFINITY))
    return <p class="muted">This part of the run was not recorded.</p>;
  const state = stateAt(playback, seconds);
  const {
    title,
    status,
    places,
    explanation = [],
    remedy,
    facts = [],
    lists = [],
  } = inspect(state, selection);
  return (
    <div class="inspector">
      <header>
        <h2 ref={heading} tabIndex={-1}>
          {title}
        </h2>
        {selection && (
          <button
            type="button"
            class="inspector-close"
            aria-label="Clear the selection"
            onClick={() => navigate(undefined)}
          >
            ×
          </button>
        )}
      </header>
      {(status !== undefined || places.length > 0) && (
        <p class="inspector-status">
          {status && <Badge health={status.health}>{capitalised(status.text)}</Badge>}
          {places.length > 0 && <Places places={places} onSelect={navigate} />}
        </p>
      )}
      {actions && <div class="inspector-actions no-print">{actions}</div>}
      {explanation.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {why}
      {fix ||
        (remedy && (
          <section>
            <h3>What to change</h3>
            <p>{remedy}</p>
          </section>
        ))}
      {facts.length > 0 && <Facts facts={facts} onSelect={navigate} />}
      <LaneStrips playback={playback} seconds={seconds} lanes={lanes} views={views} />
      {lists.map(
        (list) => list.count > 0 && <List key={`${key} ${list.title}`} list={list} onSelect={navigate} />,
      )}
      <RecentEvents state={state} selection={selection} lanes={lanes} onTime={onTime} />
    </div>
  );
}

/** Following a link removes the link, so the keyboard focus moves to the new heading. */
function useNavigation(key: string, onSelect: InspectorProps["onSelect"]) {
  const heading = useRef<HTMLHeadingElement>(null);
  const hasNavigated = useRef(false);
  useLayoutEffect(() => {
    heading.current?.closest(".inspector")?.parentElement?.scrollTo({ top: 0 });
    if (hasNavigated.current) heading.current?.focus();
    hasNavigated.current = false;
  }, [key]);
  const navigate = (selection: Selection | undefined): void => {
    hasNavigated.current = true;
    onSelect(selection);
  };
  return { heading, navigate };
}

function Link({ to, onSelect, children }: OnSelect & { readonly to: Selection; readonly children: string }) {
  return (
    <button type="button" class="inspector-link" onClick={() => onSelect(to)}>
      {children}
    </button>
  );
}

function Places({ places, onSelect }: OnSelect & { readonly places: readonly Selection[] }) {
  return (
    <span class="inspector-places">
      {places.map((place) => (
        <span key={place.kind}>
          <Link to={place} onSelect={onSelect}>
            {place.name}
          </Link>
        </span>
      ))}
    </span>
  );
}

function Facts({ facts, onSelect }: OnSelect & { readonly facts: readonly Fact[] }) {
  return (
    <dl class="inspector-facts">
      {facts.map(({ label, value, fill, selection }) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            {fill !== undefined && <span class="inspector-fill" style={{ "--fill": Math.min(1, fill) }} />}
            {selection === undefined ? (
              value
            ) : (
              <Link to={selection} onSelect={onSelect}>
                {value}
              </Link>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

const ITEMS_AT_FIRST = 6;
const ITEMS_ADDED = 50;

function List({ list, onSelect }: OnSelect & { readonly list: ItemList }) {
  const [limit, setLimit] = useState(ITEMS_AT_FIRST);
  return (
    <section>
      <h3>{list.title}</h3>
      <ul class="inspector-list">
        {list.items(limit).map(({ selection, text, detail, health }) => (
          <li key={`${selectionKey(selection)} ${text}`}>
            <button type="button" onClick={() => onSelect(selection)}>
              <HealthIcon health={health} />
              <span class="inspector-name">{text}</span>
              <span class="muted">{detail}</span>
            </button>
          </li>
        ))}
      </ul>
      {list.count > limit && (
        <button type="button" class="inspector-link" onClick={() => setLimit(limit + ITEMS_ADDED)}>
          Show more ({list.count - limit})
        </button>
      )}
    </section>
  );
}

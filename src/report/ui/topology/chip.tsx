/** The button from which all selectable parts of the map, except the nodes, are made. */
import type { ComponentChildren, CSSProperties } from "preact";
import type { MapItem } from "../../playback/map-data.ts";
import { isSame, type Selection, selectionText } from "../../playback/selection.ts";
import type { ClusterState } from "../../playback/state.ts";
import { HealthIcon } from "../common/badge.tsx";

/** What all parts of the map need. */
export interface MapContext {
  readonly state: ClusterState;
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined) => void;
}

interface ChipProps {
  readonly map: MapContext;
  readonly item: MapItem;
  readonly class?: string;
  readonly style?: CSSProperties;
  /** The default is the health's icon and the item's text. For voice control, the item's text must contain these words. */
  readonly children?: ComponentChildren;
}

/** A button that selects something on the map. A second click clears the selection. */
export function Chip({ map, item, class: kind = "topology-chip", style, children }: ChipProps) {
  const isSelected = isSame(map.selection, item.selection);
  const name = selectionText(map.state.playback, item.selection);
  const label = item.text === "" ? name : `${name}: ${item.text}`;
  return (
    <button
      type="button"
      class={kind}
      style={style}
      data-health={item.health}
      aria-label={label}
      aria-pressed={isSelected}
      title={label}
      onClick={() => map.onSelect(isSelected ? undefined : item.selection)}
    >
      {children ?? (
        <>
          {item.health !== "unknown" && <HealthIcon health={item.health} />}
          <span>{item.text}</span>
        </>
      )}
    </button>
  );
}

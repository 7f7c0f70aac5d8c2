/** The map of the cluster at one time of a playback. */
import "./topology.css";
import "./centre-card.css";
import "./legend.css";
import "./compact.css";
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { CHANGES_MAX } from "../../../base/playback/recording.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { clusterName, etcdSelection, isPodIn, textIn } from "../../playback/clusters.ts";
import {
  type MapCentre,
  mapCentres,
  mapUsers,
  missingLeaders,
  pendingText,
  quorumAlarm,
  withoutQuorum,
} from "../../playback/map-data.ts";
import type { Playback } from "../../playback/playback.ts";
import { shownResources } from "../../playback/resources.ts";
import { indexOf, nodesIn, type Selection, selectionKey } from "../../playback/selection.ts";
import { stateAt } from "../../playback/state.ts";
import { HealthIcon } from "../common/badge.tsx";
import { Select } from "../common/controls.tsx";
import { useSize } from "../common/use-size.ts";
import { CentreCard } from "./centre-card.tsx";
import { SideBySide, Stacked } from "./centres.tsx";
import { Chip, type MapContext } from "./chip.tsx";
import { ControlPlane } from "./cluster-header.tsx";
import type { Colouring, Scene } from "./draw-nodes.ts";
import { Legend } from "./legend.tsx";
import { NodeGrid } from "./node-grid.tsx";

export interface TopologyProps {
  readonly playback: Playback;
  readonly seconds: number;
  readonly selection: Selection | undefined;
  readonly onSelect: (selection: Selection | undefined) => void;
  /** For a picture beside other content: it has narrower centres, and no controls. */
  readonly isCompact?: boolean;
  /** Shown above the map. */
  readonly heading?: ComponentChildren;
}

/** Centres are stacked if each would get less width than this, including its gap. */
const CENTRE_WIDTH_MIN = 230;
const COMPACT_CENTRE_WIDTH_MIN = 150;
const PENDING_GROUPS_SHOWN = 3;

export function Topology({
  playback,
  seconds,
  selection,
  onSelect,
  isCompact = false,
  heading,
}: TopologyProps) {
  const [root, { width }] = useSize();
  const [chosen, setColouring] = useState<Colouring>();
  const [showsPods, setShowsPods] = useState(true);
  const options = colourings(playback);
  const colouring = options.find(({ value }) => value === chosen)?.value ?? defaultColouring(playback);
  const highlight = useMemo(() => highlightOf(playback, selection), [playback, selectionKey(selection)]);
  const map = { state: stateAt(playback, seconds), selection, onSelect };
  const centres = mapCentres(map.state);
  const isStacked =
    width > 0 && width < (isCompact ? COMPACT_CENTRE_WIDTH_MIN : CENTRE_WIDTH_MIN) * centres.length;
  const Arrangement = isStacked ? Stacked : SideBySide;
  const mostNodes = Math.max(...centres.map(({ nodes }) => nodes.length));
  const users = mapUsers(map.state);
  const card = (centre: MapCentre) => (
    <CentreCard map={map} centre={centre}>
      <NodeGrid
        {...map}
        {...highlight}
        {...{ colouring, mostNodes, isStacked }}
        centre={centre.name}
        nodes={centre.nodes}
        onShowsPods={setShowsPods}
      />
    </CentreCard>
  );
  const { truncatedSeconds } = playback;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Escape only adds a shortcut to the buttons inside.
    <div
      class="topology"
      ref={root}
      data-stacked={isStacked}
      data-compact={isCompact}
      onKeyDown={({ key }) => key === "Escape" && onSelect(undefined)}
    >
      {heading && <div class="topology-heading">{heading}</div>}
      {truncatedSeconds !== null && seconds >= truncatedSeconds ? (
        <p class="topology-empty muted">
          The playback ends at {durationText(truncatedSeconds * SECOND)}, because it is limited to{" "}
          {CHANGES_MAX / 1_000},000 changes. The results cover the whole run.
        </p>
      ) : (
        <>
          {withoutQuorum(map.state).map((cluster) => (
            <QuorumAlarm key={cluster} map={map} cluster={cluster} />
          ))}
          <div class="topology-toolbar">
            {playback.clusters === undefined ? <ControlPlane map={map} cluster={0} /> : <div />}
            <div>
              {users && (
                <Chip
                  map={map}
                  class="topology-chip topology-users"
                  item={{ ...users, text: `Users · ${users.text}` }}
                />
              )}
            </div>
            <div class="no-print">
              {!isCompact && (
                <Select label="Colour by" value={colouring} options={options} onChange={setColouring} />
              )}
            </div>
          </div>
          <Arrangement map={map} centres={centres} card={card} />
          <footer>
            {(!isCompact || map.state.pending.length > 0) && <Pending map={map} hasLeaders={!isCompact} />}
            <Legend map={map} colouring={colouring} showsPods={showsPods} />
          </footer>
        </>
      )}
    </div>
  );
}

/** Nothing fails with an ideal control plane, so such a scenario is about how full the nodes are. */
function defaultColouring(playback: Playback): Colouring {
  return (playback.controlPlane === "ideal" ? shownResources(playback)[0]?.index : undefined) ?? "health";
}

function colourings(playback: Playback): { readonly value: Colouring; readonly label: string }[] {
  return [
    { value: "health", label: "Health" },
    { value: "workload", label: "Workload" },
    ...shownResources(playback).map(({ index, label }) => ({ value: index, label: `${label} requested` })),
  ];
}

function highlightOf(
  playback: Playback,
  selection: Selection | undefined,
): Pick<Scene, "selectedNodes" | "isPodSelected"> {
  const none = { selectedNodes: new Set<number>(), isPodSelected: undefined };
  if (selection === undefined) return none;
  const { kind, name } = selection;
  if (kind === "node" || kind === "rack")
    return { ...none, selectedNodes: new Set(nodesIn(playback, selection)) };
  if (kind === "pod")
    return {
      ...none,
      isPodSelected: (pod) => playback.pods.name[pod] === name && isPodIn(playback, pod, selection),
    };
  if (kind !== "workload" && kind !== "service") return none;
  const names =
    kind === "workload" ? [name] : (playback.services[indexOf(playback, selection)]?.workloads ?? []);
  const workloads = new Set(names.map((one) => playback.workloads.indexOf(one)));
  return {
    ...none,
    isPodSelected: (pod) =>
      workloads.has(playback.pods.workload[pod] ?? -1) && isPodIn(playback, pod, selection),
  };
}

function QuorumAlarm({ map, cluster }: { readonly map: MapContext; readonly cluster: number }) {
  const { playback } = map.state;
  const alarm = quorumAlarm(map.state, cluster);
  const lost = textIn("quorum lost", clusterName(playback, cluster));
  return (
    <Chip
      map={map}
      class="topology-alarm"
      item={{ selection: etcdSelection(playback, cluster), text: `${lost}. ${alarm}`, health: "down" }}
    >
      <HealthIcon health="down" />
      <span>
        <strong>etcd {lost}.</strong> <span>{alarm}</span>
      </span>
    </Chip>
  );
}

/** The Pending pods by reason, and what lacks a leader. */
function Pending({ map, hasLeaders }: { readonly map: MapContext; readonly hasLeaders: boolean }) {
  const { playback, pending, placement } = map.state;
  const total = pending.reduce((sum, { pods }) => sum + pods.length, 0);
  const all = { kind: "pending", name: "" } as const;
  const further = pending.length - PENDING_GROUPS_SHOWN;
  return (
    <div class="topology-pending">
      {hasLeaders && missingLeaders(map.state).map((item) => <Chip key={item.text} map={map} item={item} />)}
      <Chip map={map} class="topology-name" item={{ selection: all, text: String(total), health: "ok" }}>
        Pending pods: {total}
      </Chip>

      {pending.slice(0, PENDING_GROUPS_SHOWN).map((group) => (
        <Chip
          key={group.reason}
          map={map}
          item={{
            selection: { kind: "pending", name: group.reason },
            text: `${group.pods.length} ${pendingText(playback, group)}`,
            health: "degraded",
          }}
        >
          <strong>{group.pods.length}</strong> <span>{pendingText(playback, group)}</span>
        </Chip>
      ))}
      {further > 0 && (
        <Chip
          map={{ ...map, selection: undefined }}
          item={{
            selection: all,
            text: `${further} more ${further === 1 ? "reason" : "reasons"}`,
            health: "unknown",
          }}
        />
      )}
      {placement.starting > 0 && <span class="muted">plus {placement.starting} starting</span>}
    </div>
  );
}

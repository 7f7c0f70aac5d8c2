/** One centre with its control plane and its nodes. */
import type { ComponentChildren } from "preact";
import type { ProcessState } from "../../../base/playback/recording.ts";
import { capitalised } from "../../../base/words.ts";
import type { MapCentre, MapProcess } from "../../playback/map-data.ts";
import { isSame } from "../../playback/selection.ts";
import { HealthIcon } from "../common/badge.tsx";
import { Chip, type MapContext } from "./chip.tsx";

interface CentreCardProps {
  readonly map: MapContext;
  readonly centre: MapCentre;
  /** The grid of nodes. */
  readonly children: ComponentChildren;
}

export function CentreCard({ map, centre, children }: CentreCardProps) {
  const { name, failure, summary, problems, processes, primaries, storeMembers, nodes, isStandby } = centre;
  const selection = { kind: "centre", name } as const;
  const hasControlPlane = map.state.playback.processes.some(
    (one) => one.centre >= 0 && one.cluster === centre.cluster,
  );
  const onClick = ({ target }: MouseEvent): void => {
    if (!(target as Element).closest("button, canvas")) map.onSelect(selection);
  };
  return (
    // biome-ignore lint/a11y: the click only enlarges the button with the centre's name, which the keyboard reaches.
    <div
      class="topology-centre"
      onClick={onClick}
      data-failure={failure?.health}
      data-selected={isSame(map.selection, selection)}
    >
      <header>
        <Chip map={map} class="topology-name" item={{ selection, text: failure?.text ?? "", health: "ok" }}>
          {name}
        </Chip>
        {failure === undefined ? (
          <span class="muted">{nodes.length === 0 ? "" : summary}</span>
        ) : (
          <strong data-health={failure.health}>{capitalised(failure.text)}</strong>
        )}
      </header>
      {hasControlPlane && <ControlPlaneRow map={map} processes={processes} />}
      {nodes.length > 0 ? (
        children
      ) : (
        <p class="topology-empty muted">
          {isStandby ? "Standby cluster. Its capacity and cost are unknown." : "No nodes"}
        </p>
      )}
      <footer>
        {problems.map(({ text, health }) => (
          <span key={text} class="topology-problem" data-health={health}>
            <HealthIcon health={health} />
            {text}
          </span>
        ))}
        {primaries.map((item) => (
          <Chip
            key={item.selection.name}
            map={map}
            class="topology-primary"
            item={{ ...item, text: `${item.text} primary` }}
          >
            ★ {item.text} primary
          </Chip>
        ))}
      </footer>
      {storeMembers.length > 0 && (
        <div class="topology-stores">
          {storeMembers.map((item) => (
            <Chip key={item.selection.name + item.text} map={map} item={item} />
          ))}
        </div>
      )}
    </div>
  );
}

const SHORT_NAMES = { apiServer: "api", controllerManager: "kcm", scheduler: "sched" } as const;

const SYMBOLS: Readonly<Record<ProcessState, string>> = {
  leader: "★",
  running: "",
  learner: "L",
  cutOff: "!",
  paused: "‖",
  down: "×",
  absent: "–",
};

export function ControlPlaneRow(props: {
  readonly map: MapContext;
  readonly processes: readonly MapProcess[];
}) {
  const { map, processes } = props;
  const members = processes.filter(({ kind }) => kind === "etcdMember");
  return (
    <div class="topology-control-plane">
      {members.length > 0 && (
        <span>
          <span class="muted">etcd</span>
          {members.map((item) => (
            <Chip
              key={item.selection.name}
              map={map}
              item={item}
              class={`topology-member topology-${item.state}`}
            >
              {SYMBOLS[item.state]}
            </Chip>
          ))}
        </span>
      )}
      <span>
        {processes.map(
          (item) =>
            item.kind !== "etcdMember" && (
              <Chip
                key={item.kind + item.selection.name}
                map={map}
                item={{ ...item, text: `${SHORT_NAMES[item.kind]} ${item.text}` }}
                class={`topology-process topology-${item.state}`}
              >
                {item.state === "leader" && "★"}
                <span translate={false}>{SHORT_NAMES[item.kind]}</span>
              </Chip>
            ),
        )}
      </span>
    </div>
  );
}

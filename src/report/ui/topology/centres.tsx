/** The two arrangements of the centres: side by side with their links drawn, or stacked with their links listed. */
import { type ComponentChildren, Fragment } from "preact";
import { type MapCentre, type MapLink, mapLinks } from "../../playback/map-data.ts";
import { linkEnds, USERS } from "../../playback/selection.ts";
import { HealthIcon } from "../common/badge.tsx";
import { Chip, type MapContext } from "./chip.tsx";
import { ClusterHeader } from "./cluster-header.tsx";

interface ArrangementProps {
  readonly map: MapContext;
  readonly centres: readonly MapCentre[];
  readonly card: (centre: MapCentre) => ComponentChildren;
}

/** With more centres, the lines of their links would take too much height. */
const DRAWN_LINKS_CENTRES_MAX = 4;
/** With more links, those without a failure are folded away. */
const LISTED_LINKS_MAX = 6;

/**
 * Each centre has two columns of the grid, so that lines can end at its middle, and a third for the gap after it.
 * `--from` and `--to` are lines of that grid.
 */
export function SideBySide({ map, centres, card }: ArrangementProps) {
  const links = mapLinks(map.state);
  const areLinksDrawn = centres.length <= DRAWN_LINKS_CENTRES_MAX;
  const positionOf = (id: number): number => centres.findIndex((centre) => centre.id === id);
  const covering = (first: number, last = first) => ({ "--from": 3 * first + 1, "--to": 3 * last + 3 });
  const tracks = centres
    .map(() => "minmax(0, 1fr) minmax(0, 1fr)")
    .join(areLinksDrawn ? " var(--link-width) " : " 20px ");
  let row = 4;
  return (
    <>
      <div
        class="topology-row"
        style={{ "--tracks": tracks }}
        data-traffic={centres[0]?.traffic !== undefined}
      >
        {centres[0]?.traffic && (
          <div
            class="topology-bus"
            style={{ "--from": 2, "--to": 3 * centres.length - 1 }}
            data-single={centres.length === 1}
          />
        )}
        {[...Map.groupBy(centres, ({ site }) => site)].map(([site, own]) => (
          <div
            key={site}
            class="topology-site"
            style={covering(positionOf(own[0]?.id ?? 0), positionOf(own.at(-1)?.id ?? 0))}
          >
            <SiteName map={map} site={site} />
          </div>
        ))}
        {clusterSpans(centres).map(({ cluster, first, last }) => (
          <div key={first} class="topology-cluster-slot" style={covering(first, last)}>
            <ClusterHeader map={map} cluster={cluster} />
          </div>
        ))}
        {centres.map((centre, position) => (
          <Fragment key={centre.id}>
            <div class="topology-inflow" style={covering(position)}>
              <Traffic map={map} centre={centre} />
            </div>
            <div class="topology-slot" style={covering(position)}>
              {card(centre)}
            </div>
          </Fragment>
        ))}
        {areLinksDrawn &&
          links.map((link) => {
            const [left = 0, right = 0] = [positionOf(link.a), positionOf(link.b)].sort((a, b) => a - b);
            const isShort = right === left + 1;
            const place = isShort
              ? { "--from": 3 * left + 3, "--to": 3 * left + 4 }
              : { "--from": 3 * left + 2, "--to": 3 * right + 2, "--row": ++row };
            return (
              <div
                key={link.selection.name}
                class={isShort ? "topology-link" : "topology-long-link"}
                style={place}
                data-health={link.health}
              >
                <LinkChip map={map} link={link} />
              </div>
            );
          })}
      </div>
      {!areLinksDrawn && <LinkList map={map} links={links} />}
    </>
  );
}

export function Stacked({ map, centres, card }: ArrangementProps) {
  return (
    <>
      {[...Map.groupBy(centres, ({ site }) => site)].map(([site, own]) => (
        <div key={site} class="topology-stack">
          <SiteName map={map} site={site} />
          {own.map((centre) => (
            <div key={centre.id}>
              <Traffic map={map} centre={centre} />
              {centre.cluster !== undefined && <ClusterHeader map={map} cluster={centre.cluster} />}
              {card(centre)}
            </div>
          ))}
        </div>
      ))}
      <LinkList map={map} links={mapLinks(map.state)} />
    </>
  );
}

/** Returns the positions of the neighbouring centres that belong to the same one of several clusters. */
function clusterSpans(centres: readonly MapCentre[]): { cluster: number; first: number; last: number }[] {
  const spans: ReturnType<typeof clusterSpans> = [];
  for (const [position, { cluster }] of centres.entries()) {
    const span = spans.at(-1);
    if (span !== undefined && span.cluster === cluster) span.last = position;
    else if (cluster !== undefined) spans.push({ cluster, first: position, last: position });
  }
  return spans;
}

function SiteName({ map, site }: { readonly map: MapContext; readonly site: string }) {
  if (site === "") return null;
  return (
    <Chip
      map={map}
      class="topology-site-name"
      item={{ selection: { kind: "site", name: site }, text: "", health: "ok" }}
    >
      {site}
    </Chip>
  );
}

function Traffic({
  map,
  centre: { name, traffic },
}: {
  readonly map: MapContext;
  readonly centre: MapCentre;
}) {
  if (traffic === undefined) return null;
  const { text, health, fraction } = traffic;
  return (
    <Chip
      map={{ ...map, selection: undefined }}
      class="topology-traffic"
      style={{ "--fraction": fraction }}
      item={{ selection: USERS, text: `${name} has ${text}`, health }}
    >
      <span>{text}</span>
    </Chip>
  );
}

function LinkChip({
  map,
  link,
  label = "",
}: {
  readonly map: MapContext;
  readonly link: MapLink;
  readonly label?: string;
}) {
  return (
    <Chip map={map} class="topology-chip topology-link-chip" item={link}>
      {(link.health === "down" || link.health === "degraded") && <HealthIcon health={link.health} />}
      <span>{`${label}${link.text}`}</span>
    </Chip>
  );
}

function LinkList({ map, links }: { readonly map: MapContext; readonly links: readonly MapLink[] }) {
  if (links.length === 0) return null;
  const chips = (list: readonly MapLink[]) =>
    list.map((link) => {
      const label = `${linkEnds(map.state.playback, link.selection.name)?.join(" – ")}: `;
      return <LinkChip key={link.selection.name} map={map} link={link} label={label} />;
    });
  const isFolded = ({ health }: MapLink): boolean =>
    links.length > LISTED_LINKS_MAX && (health === "ok" || health === "unknown");
  const folded = links.filter(isFolded);
  return (
    <div class="topology-links">
      <span class="muted">Links</span>
      {chips(links.filter((link) => !isFolded(link)))}
      {folded.length > 0 && (
        <details>
          <summary>{folded.length} without a failure</summary>
          <div class="topology-links">{chips(folded)}</div>
        </details>
      )}
    </div>
  );
}

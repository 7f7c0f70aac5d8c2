/** A small picture of a layout: its sites and centres, with the etcd members and the copies of the data in each, and its clusters below them. */

import type {
  LayoutSketch,
  SketchCentre,
  SketchCluster,
} from "../../../assessment/choice/layouts/layout-sketch.ts";
import { countText, listText } from "../../../base/words.ts";
import { tip } from "../charts/frame.tsx";
import { fittedText, textWidth } from "../charts/text.ts";

const SITE_HEIGHT = 44;
const BAR_HEIGHT = 14;
const CENTRE_WIDTH_MAX = 74;
const CENTRES_WIDTH_MAX = 330;
const PADDING = 3;
const SITE_GAP = 7;
const MARK_STEP = 11;
const STANDBY_TEXT = "A separate standby cluster, whose capacity and cost are unknown";

/** Clusters are drawn only if they can differ between the layouts. */
export function showsClusters(sketches: readonly LayoutSketch[]): boolean {
  return sketches.some(
    ({ clusters = [], sites }) =>
      clusters.length > 1 || sites.some(({ centres }) => centres.some(({ isStandby }) => isStandby)),
  );
}

export function sketchHeight(hasClusters: boolean): number {
  return SITE_HEIGHT + (hasClusters ? BAR_HEIGHT + 8 : 0);
}

export function sketchWidth(sketch: LayoutSketch): number {
  return sketch.sites.reduce(
    (sum, { centres }) => sum + siteWidth(centres.length, sketch) + SITE_GAP,
    -SITE_GAP,
  );
}

/** Explains the marks that occur in these sketches. */
export function sketchLegend(sketches: readonly LayoutSketch[]): string {
  const centres = sketches.flatMap(({ sites }) => sites.flatMap((site) => site.centres));
  const clusters = showsClusters(sketches) ? sketches.flatMap((sketch) => sketch.clusters) : [];
  return [
    ...(centres.some(({ voters }) => voters > 0) ? ["● etcd"] : []),
    ...(centres.some(({ learners }) => learners > 0) ? ["○ learner"] : []),
    ...([...centres, ...clusters].some(({ data }) => data.length > 0) ? ["■ data, □ copy"] : []),
  ].join(", ");
}

export function Sketch({
  sketch,
  hasClusters,
}: {
  readonly sketch: LayoutSketch;
  readonly hasClusters: boolean;
}) {
  const step = centreStep(sketch);
  let end = 0;
  return (
    <g class="sketch">
      {sketch.sites.map(({ name, centres }) => {
        const width = siteWidth(centres.length, sketch);
        end += width + SITE_GAP;
        return (
          <g key={name} transform={`translate(${end - width - SITE_GAP} 0)`}>
            <rect class="sketch-site" width={width} height={SITE_HEIGHT} rx={6} {...tip([name])} />
            {centres.map((centre, index) => (
              <g key={centre.name} transform={`translate(${PADDING + index * step} ${PADDING})`}>
                <Centre centre={centre} site={name} width={step - PADDING} />
              </g>
            ))}
          </g>
        );
      })}
      {hasClusters && barsOf(sketch).map((bar) => <ClusterBar key={bar.x} {...bar} />)}
    </g>
  );
}

interface Bar {
  /** Undefined for a centre of `network.standby`. */
  readonly cluster: SketchCluster | undefined;
  readonly x: number;
  width: number;
}

/** Neighbouring centres of the same cluster share a bar. */
function barsOf(sketch: LayoutSketch): Bar[] {
  const step = centreStep(sketch);
  const bars: Bar[] = [];
  let left = 0;
  for (const { centres } of sketch.sites) {
    for (const [index, { name, isStandby }] of centres.entries()) {
      const cluster = sketch.clusters.find((candidate) => candidate.centres.includes(name));
      const [x, width, last] = [left + PADDING + index * step, step - PADDING, bars.at(-1)];
      if (cluster !== undefined && last?.cluster === cluster) last.width = x + width - last.x;
      else if (cluster !== undefined || isStandby) bars.push({ cluster, x, width });
    }
    left += siteWidth(centres.length, sketch) + SITE_GAP;
  }
  return bars;
}

function ClusterBar({ cluster, x, width }: Bar) {
  const data = cluster?.data ?? [];
  const step = Math.min(MARK_STEP, width / 2 / Math.max(1, data.length));
  // The marks follow the name. At the end of the bar, they would seem to belong to the centre above them.
  const name = fittedText(cluster?.name ?? "cost unknown", width - 4 - data.length * step, 10.5);
  const nameX = (width - data.length * step) / 2;
  const lines =
    cluster === undefined
      ? [STANDBY_TEXT]
      : [
          `Cluster ${cluster.name}, in ${listText(cluster.centres)}`,
          cluster.voters === 0
            ? "Its etcd is not simulated"
            : countText(cluster.voters, "voting etcd member"),
          ...data.map(dataText),
        ];
  return (
    <g transform={`translate(${x} ${SITE_HEIGHT + 2})`} {...tip(lines)}>
      <rect
        class="sketch-centre sketch-cluster"
        data-empty={cluster === undefined}
        width={width}
        height={BAR_HEIGHT}
        rx={4}
      />
      <text class="sketch-name" x={nameX} y={BAR_HEIGHT / 2}>
        {name}
      </text>
      {data.map(({ of, role }, index) => (
        <rect
          key={of}
          class="sketch-data"
          data-filled={role === "primary" || role === "own"}
          x={nameX + textWidth(name, 10.5) / 2 + 3 + index * step}
          y={3.5}
          width={7}
          height={7}
          rx={0.5}
        />
      ))}
    </g>
  );
}

function dataText({ of, role }: SketchCluster["data"][number]): string {
  return `${of}: ${role === "primary" || role === "replica" ? role : role === "own" ? "its own data" : `${role} copy`}`;
}

function Centre({
  centre,
  site,
  width,
}: {
  readonly centre: SketchCentre;
  readonly site: string;
  readonly width: number;
}) {
  const { name, nodes, voters, learners, isStandby, data } = centre;
  const marks = [
    ...Array.from({ length: voters + learners }, (_, index) => ({ isData: false, isFilled: index < voters })),
    ...data.map(({ role }) => ({ isData: true, isFilled: role === "primary" })),
  ];
  const step = Math.min(MARK_STEP, (width - 6) / Math.max(1, marks.length));
  const lines = [
    `${name}, in ${site}`,
    isStandby ? STANDBY_TEXT : countText(nodes, "node"),
    `${countText(voters, "voting etcd member")}${learners === 0 ? "" : ` and ${countText(learners, "learner")}`}`,
    ...data.map(dataText),
  ];
  return (
    <g {...tip(lines)}>
      <rect
        class="sketch-centre"
        data-empty={nodes === 0}
        width={width}
        height={SITE_HEIGHT - 2 * PADDING}
        rx={4}
      />
      <text class="sketch-name" x={width / 2} y={11}>
        {fittedText(name, width - 2, 10.5)}
      </text>
      {marks.map(({ isData, isFilled }, index) => (
        <rect
          key={index}
          class={isData ? "sketch-data" : "sketch-member"}
          data-filled={isFilled}
          x={width / 2 + (index - (marks.length - 1) / 2) * step - 3.5}
          y={23}
          width={7}
          height={7}
          rx={isData ? 0.5 : 3.5}
        />
      ))}
    </g>
  );
}

function centreStep({ sites }: LayoutSketch): number {
  return Math.min(
    CENTRE_WIDTH_MAX,
    CENTRES_WIDTH_MAX / sites.reduce((sum, { centres }) => sum + centres.length, 0),
  );
}

function siteWidth(centres: number, sketch: LayoutSketch): number {
  return centres * centreStep(sketch) + PADDING;
}

/** A small picture of a layout: its sites and centres, with the etcd members and the copies of the data in each. */

import { countText } from "../../../base/words.js";
import type { LayoutSketch, SketchCentre } from "../../layouts-view.js";
import { tip } from "../charts/frame.js";
import { fittedText } from "../charts/text.js";

export const SKETCH_HEIGHT = 44;

const CENTRE_WIDTH_MAX = 74;
const CENTRES_WIDTH_MAX = 330;
const PADDING = 3;
const SITE_GAP = 7;
const MARK_STEP = 11;

export function sketchWidth(sketch: LayoutSketch): number {
  return sketch.sites.reduce(
    (sum, { centres }) => sum + siteWidth(centres.length, sketch) + SITE_GAP,
    -SITE_GAP,
  );
}

/** Explains the marks that occur in these sketches. */
export function sketchLegend(sketches: readonly LayoutSketch[]): string {
  const centres = sketches.flatMap(({ sites }) => sites.flatMap((site) => site.centres));
  return [
    ...(centres.some(({ voters }) => voters > 0) ? ["● etcd"] : []),
    ...(centres.some(({ learners }) => learners > 0) ? ["○ learner"] : []),
    ...(centres.some(({ data }) => data.length > 0) ? ["■ data, □ copy"] : []),
  ].join(", ");
}

export function Sketch({ sketch }: { readonly sketch: LayoutSketch }) {
  const step = centreStep(sketch);
  let end = 0;
  return (
    <g class="sketch">
      {sketch.sites.map(({ name, centres }) => {
        const width = siteWidth(centres.length, sketch);
        end += width + SITE_GAP;
        return (
          <g key={name} transform={`translate(${end - width - SITE_GAP} 0)`}>
            <rect class="sketch-site" width={width} height={SKETCH_HEIGHT} rx={6} {...tip([name])} />
            {centres.map((centre, index) => (
              <g key={centre.name} transform={`translate(${PADDING + index * step} ${PADDING})`}>
                <Centre centre={centre} site={name} width={step - PADDING} />
              </g>
            ))}
          </g>
        );
      })}
    </g>
  );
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
    isStandby ? "A separate standby cluster" : countText(nodes, "node"),
    `${countText(voters, "voting etcd member")}${learners === 0 ? "" : ` and ${countText(learners, "learner")}`}`,
    ...data.map(({ of, role }) => `${of}: ${role === "primary" ? role : `${role} copy`}`),
  ];
  return (
    <g {...tip(lines)}>
      <rect
        class="sketch-centre"
        data-empty={nodes === 0}
        width={width}
        height={SKETCH_HEIGHT - 2 * PADDING}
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

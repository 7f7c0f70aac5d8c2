/** Makes a standalone SVG file of the timeline. */
import { present } from "../../../base/assert.ts";
import { styledCopy, svgElement, svgFileText } from "../charts/svg-file.ts";

const GAP = 12;
const LINE_HEIGHT = 20;
const KEY_WIDTH = 26;

/** `root` is the timeline's element. The file has the title, the picture without the cursor, and the legend. */
export function standaloneSvg(root: Element, title: string): string {
  const picture = present(root.querySelector(".timeline-picture") ?? undefined, "a timeline has a picture");
  const { width, height } = picture.getBoundingClientRect();
  const { color } = getComputedStyle(root);
  let [x, y] = [0, height + 6];
  const legend = [...root.querySelectorAll('.timeline-legend [aria-pressed="true"]')].flatMap((item) => {
    const itemWidth = item.getBoundingClientRect().width + GAP;
    if (x > 0 && x + itemWidth > width) [x, y] = [0, y + LINE_HEIGHT];
    const parts = [
      placed(item.querySelector("path"), x, y + 2),
      svgElement("text", { x: x + KEY_WIDTH, y: y + 12, fill: color, "font-size": 12 }, [
        item.textContent ?? "",
      ]),
    ];
    x += itemWidth;
    return parts;
  });
  const parts = [placed(picture.querySelector(":scope > g"), 0, 0), ...legend];
  return svgFileText(picture, title, parts, legend.length === 0 ? 0 : y + LINE_HEIGHT - height);
}

function placed(source: Element | null, x: number, y: number): Element {
  return svgElement("g", { transform: `translate(${x} ${y})` }, source === null ? [] : [styledCopy(source)]);
}

/** Makes a standalone SVG file of the timeline, which looks the same without the page's stylesheets. */
import { styledCopy, svgElement, xmlText } from "../charts/svg-file.js";

const MARGIN = 12;
const LINE_HEIGHT = 20;
const KEY_WIDTH = 26;

/** `root` is the timeline's element. The file has the title, the picture without the cursor, and the legend. */
export function standaloneSvg(root: Element, title: string): string {
  const picture = root.querySelector(".timeline-picture > g");
  const { width, height } = root.querySelector(".timeline-picture")?.getBoundingClientRect() ?? {
    width: 0,
    height: 0,
  };
  const { color, fontFamily, backgroundColor } = getComputedStyle(root);
  const text = (content: string, x: number, y: number, attributes = {}): Element =>
    create("text", { x, y, fill: color, "font-size": 12, ...attributes }, [content]);

  const pictureTop = MARGIN + LINE_HEIGHT + 4;
  let [x, y] = [MARGIN, pictureTop + height + 6];
  const legend = [...root.querySelectorAll('.timeline-legend [aria-pressed="true"]')].flatMap((item) => {
    const itemWidth = item.getBoundingClientRect().width + MARGIN;
    if (x > MARGIN && x + itemWidth > width) [x, y] = [MARGIN, y + LINE_HEIGHT];
    const parts = [
      placed(item.querySelector("path"), x, y + 2),
      text(item.textContent ?? "", x + KEY_WIDTH, y + 12),
    ];
    x += itemWidth;
    return parts;
  });

  const size = {
    width: Math.ceil(width + 2 * MARGIN),
    height: y + (legend.length > 0 ? LINE_HEIGHT : 0) + MARGIN,
  };
  const svg = create(
    "svg",
    { ...size, viewBox: `0 0 ${size.width} ${size.height}`, role: "img", "font-family": fontFamily },
    [
      create("title", {}, [title]),
      create("rect", { ...size, fill: backgroundColor }, []),
      text(title, MARGIN, MARGIN + 12, { "font-size": 14, "font-weight": 600 }),
      placed(picture, MARGIN, pictureTop),
      ...legend,
    ],
  );
  return xmlText(svg);
}

function placed(source: Element | null, x: number, y: number): Element {
  return create("g", { transform: `translate(${x} ${y})` }, source === null ? [] : [styledCopy(source)]);
}

function create(
  tag: string,
  attributes: Parameters<typeof svgElement>[1],
  children: readonly (Element | string)[],
): Element {
  const element = svgElement(tag, attributes);
  element.append(...children);
  return element;
}

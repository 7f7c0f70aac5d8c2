/** Turns a chart on the page into an SVG file that looks the same without the page's style sheet. */

const SVG = "http://www.w3.org/2000/svg";
const PROPERTIES = [
  "fill",
  "fill-opacity",
  "stroke",
  "stroke-width",
  "stroke-opacity",
  "stroke-dasharray",
  "stroke-linecap",
  "stroke-linejoin",
  "opacity",
];
const TEXT_PROPERTIES = ["font-size", "font-weight", "text-anchor", "dominant-baseline", "paint-order"];
const MARGIN = 16;
const TITLE_HEIGHT = 28;

/** A chart's content with its title above it. `parts` are placed from the top left corner of the chart on. */
export function svgFileText(
  chart: Element,
  title: string,
  parts = Array.from(chart.children, styledCopy),
  heightBelow = 0,
): string {
  const { width, height } = chart.getBoundingClientRect();
  const { color, fontFamily } = getComputedStyle(chart);
  const size = {
    width: Math.ceil(width + 2 * MARGIN),
    height: Math.ceil(height + heightBelow + 2 * MARGIN + TITLE_HEIGHT),
  };
  const background = getComputedStyle(chart.closest(".card, .timeline") ?? document.body).backgroundColor;
  const file = svgElement(
    "svg",
    { ...size, viewBox: `0 0 ${size.width} ${size.height}`, role: "img", "font-family": fontFamily },
    [
      svgElement("title", {}, [title]),
      svgElement("rect", { ...size, fill: background }),
      svgElement("text", { x: MARGIN, y: MARGIN + 14, fill: color, "font-size": 16, "font-weight": 600 }, [
        title,
      ]),
      svgElement("g", { transform: `translate(${MARGIN} ${MARGIN + TITLE_HEIGHT})` }, parts),
    ],
  );
  // XML cannot hold control characters and noncharacters, which a name in the user's files may have.
  return `${new XMLSerializer().serializeToString(file).replace(/[\p{Cc}\p{NChar}]/gu, " ")}\n`;
}

export function styledCopy(source: Element): Element {
  const copy = source.cloneNode(false) as Element;
  for (const name of copy.getAttributeNames()) {
    if (/^(?:class|style|role|tabindex|aria-|data-)/.test(name)) copy.removeAttribute(name);
  }
  const style = getComputedStyle(source);
  const isText = source instanceof SVGTextContentElement;
  for (const name of isText ? [...PROPERTIES, ...TEXT_PROPERTIES] : PROPERTIES)
    copy.setAttribute(name, style.getPropertyValue(name));
  for (const child of Array.from(source.childNodes))
    copy.append(child instanceof Element ? styledCopy(child) : child.cloneNode());
  return copy;
}

export function svgElement(
  tag: string,
  attributes: Readonly<Record<string, string | number>>,
  children: readonly (Element | string)[] = [],
): Element {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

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

export function svgFileText(chart: SVGSVGElement, title: string): string {
  const { width, height } = chart.getBoundingClientRect();
  const { color, fontFamily } = getComputedStyle(chart);
  const file = svgElement("svg", {
    width: width + 2 * MARGIN,
    height: height + 2 * MARGIN + TITLE_HEIGHT,
    "font-family": fontFamily,
  });
  const background = getComputedStyle(chart.closest(".card") ?? document.body).backgroundColor;
  const heading = svgElement("text", {
    x: MARGIN,
    y: MARGIN + 14,
    fill: color,
    "font-size": 16,
    "font-weight": 600,
  });
  heading.textContent = title;
  const content = svgElement("g", { transform: `translate(${MARGIN} ${MARGIN + TITLE_HEIGHT})` });
  content.append(...Array.from(chart.children, styledCopy));
  file.append(svgElement("rect", { width: "100%", height: "100%", fill: background }), heading, content);
  return xmlText(file);
}

/** XML cannot hold control characters and noncharacters, which a name in the user's files may have. */
export function xmlText(svg: Element): string {
  return `${new XMLSerializer().serializeToString(svg).replace(/[\p{Cc}\p{NChar}]/gu, " ")}\n`;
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

export function svgElement(tag: string, attributes: Readonly<Record<string, string | number>>): Element {
  const element = document.createElementNS(SVG, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
}

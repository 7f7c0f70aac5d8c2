/** The shapes of the drawn pictures. Each function returns SVG markup, and takes its coordinates in pixels. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./capture.mjs";

export const WIDTH = 860;
export const BAR_HEIGHT = 26;

/** Each tone has a pale fill, and an ink for the outline and the text on it. */
export const TONES = {
  good: { fill: "#ddf3ea", ink: "#00664f" },
  strong: { fill: "#8fd9bd", ink: "#004634" },
  bad: { fill: "#fde7e3", ink: "#b3200e" },
  accent: { fill: "#e0e9fc", ink: "#1d4ec4" },
  plain: { fill: "#eef1f5", ink: "#49556b" },
};

const TEXT_COLOUR = "#161b26";
const GRID_COLOUR = "#d5dae3";
/** An upper estimate of the mean width of a character, because the reader's font is unknown. */
const CHARACTER_WIDTH = 7;

/** The picture has a background of its own, so that it can be read on a dark page too. */
export function saveSvg(file, height, shapes) {
  const lines = [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="system-ui, sans-serif" font-size="13">`,
    element("rect", { width: WIDTH, height, rx: 8, fill: "#fff" }),
    ...shapes.flat(Infinity),
    "</svg>\n",
  ];
  writeFileSync(join(ROOT, "docs/images", file), lines.join("\n"));
  console.log(`docs/images/${file}`);
}

/** Returns the linear function that maps `from` to `start`, and `to` to `end`. */
export function scale([from, to], [start, end]) {
  return (value) => start + ((value - from) / (to - from)) * (end - start);
}

/** `y` is the middle of the line of text. */
export function text(x, y, content, { anchor = "start", colour = TEXT_COLOUR, isBold = false } = {}) {
  const attributes = {
    x,
    y: y + 4.5,
    "text-anchor": anchor,
    fill: colour,
    ...(isBold && { "font-weight": 700 }),
  };
  return element("text", attributes, content.replaceAll("&", "&amp;").replaceAll("<", "&lt;"));
}

/** Draws a line through points, each of which is `[x, y]`. */
export function line(points, { colour = GRID_COLOUR, width = 1, isDashed = false, fill = "none" } = {}) {
  return element("polyline", {
    points: points.map((point) => point.map(rounded).join(",")).join(" "),
    fill,
    stroke: colour,
    "stroke-width": width,
    ...(isDashed && { "stroke-dasharray": "5 4" }),
  });
}

export function vertical(x, top, bottom, style) {
  return line(
    [top, bottom].map((y) => [x, y]),
    style,
  );
}

export function horizontal(left, right, y, style) {
  return line(
    [left, right].map((x) => [x, y]),
    style,
  );
}

/** `y` is the middle of the bar. It shows the first of the labels that fits. */
export function bar(left, right, y, { fill, ink }, ...labels) {
  const width = right - left;
  const label = labels.find(({ length }) => length * CHARACTER_WIDTH < width);
  return [
    element("rect", { x: left, y: y - BAR_HEIGHT / 2, width, height: BAR_HEIGHT, rx: 3, fill, stroke: ink }),
    label === undefined ? [] : text(left + width / 2, y, label, { anchor: "middle", colour: ink }),
  ];
}

/** Marks a distance, with its label above it. */
export function bracket(left, right, y, { ink }, label) {
  const style = { colour: ink, width: 2 };
  return [
    horizontal(left, right, y, style),
    [left, right].map((x) => vertical(x, y - 6, y + 6, style)),
    text((left + right) / 2, y - 16, label, { anchor: "middle", colour: ink, isBold: true }),
  ];
}

function element(name, attributes, content = "") {
  const pairs = Object.entries(attributes).map(
    ([key, value]) => `${key}="${typeof value === "number" ? rounded(value) : value}"`,
  );
  return `<${name} ${pairs.join(" ")}${content === "" ? "/>" : `>${content}</${name}>`}`;
}

function rounded(pixels) {
  return Math.round(pixels * 10) / 10;
}

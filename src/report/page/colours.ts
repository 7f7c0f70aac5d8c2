/**
 * Series colours of medium lightness. They are distinguishable on light and dark pages, and for most
 * colour-blind readers.
 */
export const COLOURS = [
  "#3b8fd1",
  "#e08a00",
  "#2aa37a",
  "#d9603b",
  "#b677b0",
  "#6f7fe0",
  "#a88b2d",
  "#4fb3bf",
  "#c2557a",
  "#8a8f98",
] as const;

export function colourOf(index: number): string {
  return COLOURS[index % COLOURS.length] ?? "#8a8f98";
}

/** Creates an element. `text` is never parsed as markup. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  className = "",
  text = "",
): HTMLElementTagNameMap[Name] {
  const created = document.createElement(name);
  if (className !== "") created.className = className;
  if (text !== "") created.textContent = text;
  return created;
}

export function legend(names: readonly string[]): HTMLElement {
  const list = element("ul", "legend");
  names.forEach((name, index) => {
    const item = element("li");
    const key = element("span", "key");
    key.style.background = colourOf(index);
    item.append(key, element("span", "", name));
    list.append(item);
  });
  return list;
}

/** The chart style that inherits the page's text colour and background. */
export const TRANSPARENT = {
  background: "transparent",
  color: "inherit",
  fontSize: "12px",
  fontFamily: "inherit",
};

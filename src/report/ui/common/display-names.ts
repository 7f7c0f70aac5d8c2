/** Makes every text of a page show display names, so that no component has to. */
import { type ComponentChildren, Fragment, options } from "preact";
import { type DisplayNames, displayed, setDisplayNames } from "../../../base/display-names.ts";

/** These hold what the user may copy or type. */
const VERBATIM = ["code", "pre", "kbd", "textarea", "style"];
const TEXT_ATTRIBUTES = ["aria-label", "title"];

let current: DisplayNames | undefined;

/** Call it before the page is rendered. The names apply until the next call. */
export function showDisplayNames(names: DisplayNames | undefined): void {
  if (names !== current) setDisplayNames(names);
  current = names;
}

// Preact calls this hook with each element that a component creates.
options.vnode = ({ type, props }) => {
  if (current === undefined || (typeof type === "string" ? VERBATIM.includes(type) : type !== Fragment))
    return;
  const attributes: Record<string, unknown> = props;
  if (attributes.translate === false) return;
  // An option without a value submits its text.
  if (type === "option" && attributes.value === undefined) return;
  props.children = withNames(props.children);
  for (const name of TEXT_ATTRIBUTES) {
    const text = attributes[name];
    if (typeof text === "string") attributes[name] = displayed(text);
  }
};

function withNames(children: ComponentChildren): ComponentChildren {
  if (Array.isArray(children)) return children.map(withNames);
  return typeof children === "string" ? displayed(children) : children;
}

import "./prose.css";
import { displayed } from "../../../base/display-names.ts";

/** Text in which quantities such as `6m 27s`, `> 18m` and `99.5 %` are never split over two lines. */
export function Prose({ text }: { readonly text: string }) {
  const parts = displayed(text).split(/((?:[>≤≥] )?\b\d[\d.]*(?:[dhm](?: \d+[hms])*\b|s\b| %))/);
  return (
    <>
      {parts.map((part, index) =>
        index % 2 === 1 && part.includes(" ") ? (
          <span key={index} class="quantity">
            {part}
          </span>
        ) : (
          part
        ),
      )}
    </>
  );
}

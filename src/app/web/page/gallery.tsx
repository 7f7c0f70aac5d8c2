/** The examples as cards, by theme. */
import "./gallery.css";
import { MAIN_EXAMPLE, OPENING_RUNS } from "../opening.ts";
import { formatAddress, HOME } from "./address.ts";
import type { Theme } from "./examples.ts";

interface GalleryProps {
  readonly themes: readonly Theme[];
  /** The name of the example that is shown. */
  readonly current: string | undefined;
}

export function Gallery({ themes, current }: GalleryProps) {
  return (
    <div class="gallery">
      {themes.map(({ title, examples }, index) => (
        <section key={title} style={{ "--theme": `var(--series-${(index % 8) + 1})` }}>
          <h3>{title}</h3>
          <ul>
            {examples.map(({ name, title: text, question, kind }) => (
              <li key={name}>
                <a
                  href={formatAddress({
                    ...HOME,
                    scenario: name,
                    runs: name === MAIN_EXAMPLE ? OPENING_RUNS : "",
                  })}
                  aria-current={name === current}
                >
                  <b>{text}</b>
                  <small>{kind}</small>
                  <span class="muted">{question}</span>
                </a>
              </li>
            ))}
          </ul>
        </section>
      ))}
    </div>
  );
}

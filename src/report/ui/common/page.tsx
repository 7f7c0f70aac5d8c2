/** The frame of every page: the top bar, the content and the cards within it. */
import "./page.css";
import { type ComponentChildren, createContext } from "preact";
import { useContext } from "preact/hooks";

/** True for a report inside the web page, which has a top bar and shows the command itself. */
export const IsEmbedded = createContext(false);

interface TopBarProps {
  /** The name of what the page shows. */
  readonly name?: string | undefined;
  /** Controls on the left, after the name. */
  readonly controls?: ComponentChildren;
  /** Controls on the right. */
  readonly actions?: ComponentChildren;
}

/** Stacks its children below a top bar. */
export function Page({ children, ...bar }: TopBarProps & { readonly children: ComponentChildren }) {
  if (useContext(IsEmbedded)) return <>{children}</>;
  return (
    <>
      <TopBar {...bar} />
      <main class="page">{children}</main>
      <footer class="page-footer">Seatrial {document.body.dataset.version}</footer>
    </>
  );
}

function TopBar({ name, controls, actions }: TopBarProps) {
  return (
    <header class="top-bar">
      <span class="top-bar-brand">
        <svg viewBox="0 0 24 24" width="22" height="22" aria-hidden="true">
          <rect width="24" height="24" rx="6" />
          <path d="M4 9h4l2 8h3l2-8h5" />
        </svg>
        Seatrial
      </span>
      {name && <span class="top-bar-name">{name}</span>}
      {controls}
      <span class="top-bar-actions no-print">{actions}</span>
    </header>
  );
}

interface CardProps {
  readonly title?: string | undefined;
  /** A sentence that says how to read the content. */
  readonly note?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly id?: string | undefined;
  readonly class?: string | undefined;
  readonly children: ComponentChildren;
}

export function Card({ title, note, actions, id, class: className = "", children }: CardProps) {
  return (
    <section class={`card ${className}`} id={id} aria-label={title}>
      {title && (
        <div class="card-head">
          <div>
            <h2>{title}</h2>
            {note && <p class="muted">{note}</p>}
          </div>
          {actions && <div class="card-actions no-print">{actions}</div>}
        </div>
      )}
      {children}
    </section>
  );
}

/** Places its children side by side where the window is wide enough. */
export function Columns({ children }: { readonly children: ComponentChildren }) {
  return <div class="columns">{children}</div>;
}

/** The building blocks of the printed report. */
import type { ComponentChildren } from "preact";
import type { OverallVerdict } from "../../print/dossier.ts";
import type { SystemDrawing } from "../../print/system.ts";
import { STATUS_LABELS } from "../../summary/prose.ts";
import { Badge, STATUS_HEALTH } from "../common/badge.tsx";
import { Prose } from "../common/prose.tsx";

export function StatusBadge({ status, label }: Pick<OverallVerdict, "status" | "label">) {
  return <Badge health={STATUS_HEALTH[status]}>{label ?? (STATUS_LABELS[status] || "No verdict")}</Badge>;
}

export function Section({
  title,
  children,
}: {
  readonly title: string;
  readonly children: ComponentChildren;
}) {
  return (
    <section>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

export function Table({
  header,
  rows,
}: {
  readonly header: readonly string[];
  readonly rows: readonly (readonly ComponentChildren[])[];
}) {
  if (rows.length === 0) return null;
  return (
    <table class="printed-table">
      <thead>
        <tr>
          {header.map((title) => (
            <th key={title}>{title}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, index) => (
          <tr key={index}>
            {row.map((cell, column) => (
              <td key={column}>{typeof cell === "string" ? <Prose text={cell} /> : cell}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Texts({ texts }: { readonly texts: readonly string[] }) {
  return texts.filter(Boolean).map((text) => (
    <p key={text}>
      <Prose text={text} />
    </p>
  ));
}

export function List({ items }: { readonly items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <ul>
      {items.map((text) => (
        <li key={text}>{text}</li>
      ))}
    </ul>
  );
}

/** Each centre takes two columns of a grid, so that a link can run from the middle of one to the middle of another. */
export function Drawing({ sites, links, caption }: SystemDrawing) {
  return (
    <figure>
      <div class="printed-system">
        {sites.map(({ name, centres }) => (
          <div key={name} class="printed-site" style={{ gridColumn: `span ${2 * centres.length}` }}>
            <b>{name}</b>
            {centres.map((centre) => (
              <div key={centre.name}>
                <b>{centre.name}</b>
                <Texts texts={centre.lines} />
              </div>
            ))}
          </div>
        ))}
        {links.map(({ from, to, text }, index) => (
          <div
            key={index}
            class="printed-link"
            style={{
              gridArea: `2 / ${2 * from + 2} / ${index + 3} / ${2 * to + 2}`,
              marginInline: `${16 - 8 * (to - from)}px`,
            }}
          >
            {text}
          </div>
        ))}
      </div>
      <figcaption>{caption}</figcaption>
    </figure>
  );
}

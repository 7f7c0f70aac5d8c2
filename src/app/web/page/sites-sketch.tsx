/** Draws the sites as they are typed, with the members of etcd. */
import { countText } from "../../../base/words.ts";
import { quorumText, type SketchedSite } from "../values/site-rows.ts";

export function SitesSketch({ sites }: { readonly sites: readonly SketchedSite[] }) {
  return (
    <figure class="sites-sketch">
      <ul aria-label="Sketch of the sites">
        {sites.map(({ name, centres }, index) => (
          <li key={index} data-main={index === 0}>
            <p>
              <b translate={false}>{name || "…"}</b> {index === 0 && <small>main site</small>}
            </p>
            <ul>
              {centres.map((centre, nth) => (
                <li key={nth}>
                  <span translate={false}>{centre.name}</span>
                  <Members count={centre.members} />
                </li>
              ))}
            </ul>
          </li>
        ))}
      </ul>
      <figcaption class="muted">
        <p>
          <i /> A member of etcd. One cluster spans all centres.
        </p>
        <p translate={false}>{quorumText(sites)}</p>
      </figcaption>
    </figure>
  );
}

function Members({ count }: { readonly count: number }) {
  return (
    <span class="sites-members" role="img" aria-label={countText(count, "etcd member")}>
      {Array.from({ length: count }, (_, index) => (
        <i key={index} />
      ))}
    </span>
  );
}

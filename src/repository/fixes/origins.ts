/** The terms in which a field of a rendered object is traced to the files that people edit. */
import type { Location } from "../../base/check/result.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import type { Release } from "../types.ts";

/** A field to trace, and the value that it should get. */
export interface Need {
  /** A document of seatrial.yaml belongs to no release. */
  readonly release: Release | undefined;
  readonly document: YamlDocument;
  /** It continues into a string that holds YAML. */
  readonly path: YamlPath;
  /** Undefined removes the field. */
  readonly value: unknown;
  /** If set, `value` is a new object that accompanies the one in `document`. */
  readonly isNewObject?: true;
  /** Set for the fixes of a scenario. They edit more kinds of fields than those of a check, so more places are tried for them. */
  readonly isOfScenario?: boolean;
}

/** A field of a file. `document` counts the documents of the file from 0. */
export interface Spot {
  readonly file: string;
  readonly document: number;
  readonly path: YamlPath;
}

export type Write = Spot &
  (
    | { readonly op: "set" | "append"; readonly value: unknown }
    /** Adds a document after the spot's, or creates the file. */
    | { readonly op: "create"; readonly value: Mapping }
    /** Adds a patch to a kustomization. `path` is in the object `before`, which `target` selects. */
    | { readonly op: "patch"; readonly value: unknown; readonly target: Mapping; readonly before: Mapping }
  );

export interface Place extends Location {
  /** The name of a chart's value. */
  readonly value?: string;
}

/** One way to meet a need. Only a new render shows whether it works. */
export interface Route {
  readonly places: readonly Place[];
  readonly writes: readonly Write[];
}

export interface Origin {
  /** The line that decides the field now, if one is known. */
  readonly place?: Place | undefined;
  /** The value that decides it, if no file has that value. */
  readonly value?: string | undefined;
  /** The best one first. */
  readonly routes: readonly Route[];
  /** Why there is no route, in full sentences. */
  readonly obstacle?: string | undefined;
}

/** Meets several needs at once: by the first route of each, then by the second, and so on. */
export function together(origins: readonly (Origin | undefined)[]): Origin {
  const { place, value } = origins[0] ?? {};
  const counts = origins.map((origin) => origin?.routes.length ?? 0);
  if (counts.includes(0)) return { place, value, routes: [], obstacle: origins[counts.indexOf(0)]?.obstacle };
  const routes = Array.from({ length: Math.max(0, ...counts) }, (_, index) => {
    const parts = origins.flatMap((origin) => origin?.routes[index] ?? origin?.routes.at(-1) ?? []);
    return { places: parts.flatMap((one) => one.places), writes: parts.flatMap((one) => one.writes) };
  });
  return { place, value, routes };
}

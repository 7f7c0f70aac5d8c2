/**
 * Gives the pages readable names for what Seatrial itself has named after the user's places and services.
 *
 * A generated study calls a failure `frankfurt-lost` or `centre-cut-off/fra-1`, because a file and `--failure` need one word. Its
 * user has typed "Frankfurt" and "FRA 1", and has seen neither. A page shows "site Frankfurt lost" and "centre FRA 1 cut off", in the
 * form of the standard failures. The names follow from the topology and the stores, so they also serve the further scenarios of
 * a dossier.
 */

import { type DisplayNames, displayNameOf, generatedKey } from "../../base/display-names.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { termFor } from "../../base/topology-terms.ts";
import { nameText } from "../../base/words.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import type { Model } from "../../cluster/model/model.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";

type Entry = readonly [word: string, text: string];

/** No layout of a study has more members of etcd in one centre. */
const MEMBERS_MAX = 5;

export function generatedNames(model: Model): DisplayNames {
  const machines = new Map(machineNames(model));
  const entries = [
    ...placeNames(model),
    ...machines,
    ...linkNames(model),
    ...nodeFailureNames(model, machines),
    ...whatIfNames(model),
    ...storeNames(model),
    ...defaultNames(model),
  ];
  return Object.fromEntries(entries.map(([word, text]) => [generatedKey(word), text]));
}

function placeNames({ topology, terms, failures, displayNames = {} }: Model): Entry[] {
  const ofPlace = (kind: "site" | "centre", name: string): Entry[] => {
    const shown = displayNameOf(`${kind}/${name}`, displayNames) || name;
    const place = `${termFor(kind, terms)} ${shown}`;
    // A user can give that name to another failure.
    const isOtherFailure = failures.some(
      (failure) => failure.name === `${name}-lost` && classifyFailure(failure, topology)[kind] !== name,
    );
    const ofCentre: Entry[] = [
      [`centre-lost/${name}`, `${place} lost`],
      [`centre-cut-off/${name}`, `${place} cut off`],
      [`slow/${name}`, `${place} slow`],
    ];
    return [
      ...(isOtherFailure ? [] : [[`${name}-lost`, `${place} lost`] as const]),
      [`recover-${name}`, `recover ${shown}`],
      ...(kind === "centre" ? ofCentre : []),
    ];
  };
  return [
    ...topology.sites.flatMap(({ name }) => ofPlace("site", name)),
    ...topology.centres.flatMap(({ name }) => ofPlace("centre", name)),
  ];
}

/** A pool, its nodes and the members of etcd are named after their centre. */
function machineNames({ topology: { nodes, centres }, displayNames = {} }: Model): Entry[] {
  return centres.flatMap(({ id, name: centre }) => {
    const shown = displayNameOf(`centre/${centre}`, displayNames);
    if (shown === "") return [];
    const pooled = nodes.filter(
      (node) => node.centre === id && node.name.startsWith(`${centre}-${node.pool}-`),
    );
    return [
      ...pooled.flatMap(({ name, pool }): Entry[] => [
        [`${centre}/${pool}`, `${shown}/${pool}`],
        [name, `${shown}/${name.slice(centre.length + 1)}`],
      ]),
      ...Array.from(
        { length: MEMBERS_MAX },
        (_, index): Entry => [`etcd-${centre}-${index}`, `${shown}/etcd-${index}`],
      ),
    ];
  });
}

function linkNames({ topology: { centres }, displayNames = {} }: Model): Entry[] {
  const shown = (name: string): string => displayNameOf(`centre/${name}`, displayNames) || name;
  return centres.flatMap(({ id, name: from }) =>
    centres.slice(id + 1).flatMap(({ name: to }): Entry[] => {
      const link = `${shown(from)}–${shown(to)}`;
      const isRenamed = link !== `${from}–${to}`;
      return [
        [`link-down/link-${from}-${to}`, `link ${link} down`],
        ...(isRenamed ? [[`${from}-${to}`, link] as const] : []),
      ];
    }),
  );
}

/** A study lists each node, that of one Deployment, or those of the members of its stores. */
function nodeFailureNames(
  { failures, objects, displayNames = {} }: Model,
  machines: ReadonlyMap<string, string>,
): Entry[] {
  const nodeName = (name: string): string => machines.get(name) ?? name;
  const names = failures.map(({ name }) => name);
  const ofWorkloads = objects.flatMap((object) => {
    if (object.kind !== "Deployment" && object.kind !== "StatefulSet") return [];
    const start = `node-of-${nameText(subjectOf(object)).replaceAll("/", ".")}`;
    const shown = shownName(subjectOf(object), displayNames);
    return names.flatMap((name): Entry[] => {
      const ordinal = name.startsWith(start) ? name.slice(start.length) : undefined;
      if (ordinal === "") return [[name, `node of ${shown} lost`]];
      const isOfMember = object.kind === "StatefulSet" && /^-\d+$/.test(ordinal ?? "");
      return isOfMember ? [[name, `node of ${shown}${ordinal} lost`]] : [];
    });
  });
  const ofNodes = names.flatMap((name): Entry[] =>
    name.startsWith("node-lost/") ? [[name, `node ${nodeName(name.slice("node-lost/".length))} lost`]] : [],
  );
  return [...ofWorkloads, ...ofNodes];
}

/** The web page writes a failure that its user has added as `manual-1`. */
function whatIfNames({ failures }: Model): Entry[] {
  const names = failures.map(({ name }) => name).filter((name) => /^manual-\d+$/.test(name));
  return names.map((name, index) => [
    name,
    names.length === 1 ? "your failure" : `your failure ${index + 1}`,
  ]);
}

function storeNames(model: Model): Entry[] {
  const ofStores = storeRulesOf(model).flatMap(({ name }) => {
    const shown = shownName(name, model.displayNames ?? {});
    return [parseSubject(name).name, name.replaceAll("/", ".")].flatMap((suffix): Entry[] => [
      [`wrong-delete-${suffix}`, `a wrong DELETE in ${shown}`],
      [`restore-${suffix}`, `restore ${shown}`],
    ]);
  });
  return [["wrong-delete", "a wrong DELETE"], ...ofStores];
}

/** A table of services needs no namespaces, so its user does not know `default`. */
function defaultNames({ objects }: Model): Entry[] {
  return objects.flatMap((object): Entry[] => {
    if (!["Service", "Deployment", "StatefulSet"].includes(object.kind)) return [];
    const { namespace, name } = parseSubject(subjectOf(object));
    return namespace === "default" ? [[`default/${name}`, name]] : [];
  });
}

function shownName(of: string, names: DisplayNames): string {
  return displayNameOf(of, names) || nameText(of);
}

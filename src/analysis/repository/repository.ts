/** Renders what a repository deploys, and accounts for the rest. */
import { posix } from "node:path";
import type { Unchecked } from "../../base/check/result.js";
import { omittedPath } from "../../kube/read/omissions.js";
import { discover, filesOfRelease } from "./discovery/discover.js";
import type { Scan } from "./discovery/scan.js";
import { isInside } from "./discovery/walk.js";
import { environmentsOf, sourcePath } from "./environments.js";
import { type Blocked, expand, type Tree } from "./expand.js";
import type { GivenSource } from "./given-sources.js";
import type { Checkout } from "./in-memory.js";
import type { EditedTexts, Release, Render, Repository, Source } from "./types.js";

export interface RepositoryOptions {
  readonly checkout: Checkout;
  readonly scanned: Scan;
  /** The checked folders. */
  readonly folders: readonly string[];
  /** If there are any, nothing else is rendered. */
  readonly given: readonly GivenSource[];
  /** The name of the environment for what follows no convention. */
  readonly name: string;
  readonly render: Render;
}

export interface RenderedRepository extends Repository {
  readonly root: string;
  readonly blocked: readonly Blocked[];
  /** Whether a source has read the file, or would have if it could be rendered. */
  isUsed(file: string): boolean;
  /** The files that look as if they were deployed, although no source uses them. */
  readonly unused: readonly Unchecked[];
}

export async function renderRepository(options: RepositoryOptions): Promise<RenderedRepository> {
  const { checkout, scanned, folders, given, name, render } = options;
  const { root, from, names } = checkout;
  const files = { from, names, roots: [...new Set([root, ...folders])] };
  const treeOf = (id: string, source: Source, edited?: EditedTexts): Promise<Tree> =>
    expand({ id, source }, (one) => render(one, edited), files);
  const trees =
    given.length === 0
      ? await discover(scanned, from, (source) => treeOf(rootName(source, root), source))
      : await Promise.all(
          given.map(async ({ source, environment }, index) => ({
            ...(await treeOf(`${index} ${rootName(source, root)}`, source)),
            environment,
          })),
        );
  const blocked = trees.flatMap((tree) => tree.blocked);
  const read = new Set(trees.flatMap(({ releases }) => releases.flatMap(filesOfRelease)));
  const isUsed = (file: string): boolean =>
    read.has(file) || blocked.some(({ paths = [] }) => paths.some((path) => isInside(file, path)));
  const renderEdited = async (edited: EditedTexts): Promise<Map<string, Release>> => {
    const lists = trees.map(async ({ releases }) => {
      const [first] = releases;
      const isAffected = releases.some((release) =>
        [...edited.keys()].some((file) => release.files.has(file)),
      );
      return first && isAffected ? (await treeOf(first.id, first.source, edited)).releases : releases;
    });
    return new Map((await Promise.all(lists)).flat().map((release) => [release.id, release]));
  };
  return {
    environments: environmentsOf(trees, root, name),
    root,
    blocked,
    render,
    renderEdited,
    isUsed,
    unused: given.length === 0 ? unusedFiles(scanned, isUsed) : unlistedSources(scanned, isUsed),
  };
}

function rootName(source: Source, root: string): string {
  const values = source.kind === "chart" ? source.values : [];
  const files = values.flatMap((one) => (one.type === "file" ? [posix.relative(root, one.file)] : []));
  return [source.kind, sourcePath(source, root), ...files].join(" ");
}

function unusedFiles({ unlisted, values }: Scan, isUsed: (file: string) => boolean): Unchecked[] {
  const entries = (files: readonly string[], reason: string): Unchecked[] =>
    files.flatMap((file) => (isUsed(file) ? [] : [omittedPath(file, reason)]));
  return [
    ...entries(unlisted, "no kustomization lists it; pass it as a path to check it too").map((entry) => ({
      ...entry,
      affectsVerdict: false,
    })),
    ...entries(values, "it is not known which chart has these values; list both in seatrial.yaml"),
  ];
}

function unlistedSources({ charts, kustomizations, manifests }: Scan, isUsed: (file: string) => boolean) {
  const folders = [...charts, ...kustomizations].filter(({ folder, files }) =>
    files.every((file) => posix.dirname(file) !== folder || !isUsed(file)),
  );
  return [
    ...folders.map(({ folder }) => folder),
    ...manifests.filter((file) => /\.ya?ml$/.test(file) && !isUsed(file)),
  ].map((path) => ({
    ...omittedPath(path, "it is not one of the listed sources"),
    affectsVerdict: false,
  }));
}

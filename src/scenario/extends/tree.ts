/** Plain data in which each value knows where it is written, so that it keeps its position when files are merged. */
import { isMapping } from "../../base/units/plain-data.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { Position } from "../../kube/read/yaml-parts.ts";
import { type Place, placeBelow } from "../shape.ts";
import { isSameStep } from "../spellings.ts";

export type Tree = ScalarTree | ListTree | MappingTree;

interface ScalarTree {
  readonly type: "scalar";
  readonly place: Place;
  readonly value: unknown;
}

export interface ListTree {
  readonly type: "list";
  readonly place: Place;
  readonly items: readonly Tree[];
  /** Set on a merged list: the index that each item had in the base, or -1 for a new item. */
  readonly baseIndices?: readonly number[];
}

export interface MappingTree {
  readonly type: "mapping";
  readonly place: Place;
  readonly members: ReadonlyMap<string, Tree>;
}

export function treeOf(value: unknown, place: Place): Tree {
  const below = (child: unknown, step: string | number): Tree => treeOf(child, placeBelow(place, step));
  if (Array.isArray(value)) return { type: "list", place, items: value.map(below) };
  if (!isMapping(value)) return { type: "scalar", place, value };
  const members = new Map(Object.entries(value).map(([key, child]) => [key, below(child, key)]));
  return { type: "mapping", place, members };
}

export function dataOf(tree: Tree | undefined): unknown {
  if (tree?.type === "list") return tree.items.map(dataOf);
  if (tree?.type !== "mapping") return tree?.value;
  return Object.fromEntries([...tree.members].map(([key, member]) => [key, dataOf(member)]));
}

/** A key may have any of its accepted spellings. */
export function subtree(tree: Tree | undefined, step: string | number): Tree | undefined {
  if (tree?.type === "list") return tree.items[Number(step)];
  if (tree?.type !== "mapping") return undefined;
  return tree.members.get(String(step)) ?? [...tree.members].find(([key]) => isSameStep(step, key))?.[1];
}

export function withMember(tree: Tree, key: string, member: Tree): Tree {
  return tree.type === "mapping" ? { ...tree, members: new Map(tree.members).set(key, member) } : tree;
}

/** Returns the file and position of the value at `path`, or of its nearest parent. */
export function positionIn(tree: Tree, [step, ...rest]: YamlPath): Position {
  const child = step === undefined ? undefined : subtree(tree, step);
  if (child !== undefined) return positionIn(child, rest);
  const { document, at } = tree.place;
  return { file: document.file, ...document.positionOf(at) };
}

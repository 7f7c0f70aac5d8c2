/**
 * Splits the output of `kubectl get -o json` into its items as the lines arrive. The pods of a large cluster
 * are more text than one JavaScript string can hold. kubectl indents each item by eight spaces, and a JSON
 * string cannot span lines, so the indentation shows where an item begins and ends.
 */
import { BadInput } from "../input/bad-input.ts";

const ITEM_START = "        {";
const ITEM_END = /^ {8}\},?$/;

interface Item {
  readonly metadata?: { managedFields?: unknown; readonly annotations?: Record<string, unknown> };
}

export class ListItems {
  readonly #onItem: (item: object) => void;
  /** The lines of the list without its items. If the output has another layout, the items stay in here. */
  readonly #outside: string[] = [];
  #item: string[] | undefined;
  #count = 0;

  constructor(onItem: (item: object) => void) {
    this.#onItem = onItem;
  }

  add(line: string): void {
    if (this.#item === undefined) {
      if (line === ITEM_START) this.#item = [line];
      else this.#outside.push(line);
    } else if (ITEM_END.test(line)) {
      this.#emit(parse(`${this.#item.join("")}}`));
      this.#item = undefined;
    } else this.#item.push(line);
  }

  /** Checks that the list was complete, and returns the number of its items. */
  finish(): number {
    const { items } = parse<{ readonly items?: readonly Item[] | null }>(this.#outside.join(""));
    for (const item of items ?? []) this.#emit(item);
    return this.#count;
  }

  /** Drops the two fields that repeat the object and are often larger than it. */
  #emit(item: Item): void {
    delete item.metadata?.managedFields;
    delete item.metadata?.annotations?.["kubectl.kubernetes.io/last-applied-configuration"];
    this.#count++;
    this.#onItem(item);
  }
}

function parse<Value>(text: string): Value {
  try {
    return JSON.parse(text);
  } catch {
    throw new BadInput(["expected a complete JSON list from kubectl get"]);
  }
}

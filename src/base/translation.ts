/** Translates plain data between the simulator's names and those of the released formats. */

/**
 * The renamed parts of some data. An entry maps the current name of a key to its former name, or to the names inside its
 * value. The names of a list apply to its items. `$object` converts the object that the table describes, and may change only
 * keys that have no entry.
 */
export interface Names {
  readonly [current: string]: string | Names | AnyConversion;
}

/** The entry for an object that differs from its former form in more than names. */
export class Conversion<Current, Old> {
  readonly toFormer: (current: Current) => Old;
  readonly toCurrent: (former: Old) => Current;

  constructor(toFormer: (current: Current) => Old, toCurrent: (former: Old) => Current) {
    this.toFormer = toFormer;
    this.toCurrent = toCurrent;
  }

  /** Returns the entry for a key that had the name `formerKey`, and whose value needs this conversion. */
  underKey<Key extends string>(formerKey: Key): Conversion<Current, Old> & { readonly $: Key } {
    return Object.assign(new Conversion(this.toFormer, this.toCurrent), { $: formerKey });
  }
}

interface AnyConversion {
  readonly $?: string;
  readonly toFormer: (current: never) => unknown;
  readonly toCurrent: (former: never) => unknown;
}

/** The type `T` with the former names of `N`. */
export type Former<T, N> = T extends readonly unknown[]
  ? { [Index in keyof T]: Former<T[Index], N> }
  : T extends object
    ? N extends { readonly toFormer: (current: never) => infer Old }
      ? Old
      : {
          [Key in keyof T as FormerName<Key, N>]: Key extends keyof N ? Inside<T[Key], N[Key]> : T[Key];
        } & AddedKeys<T, N>
    : T;

/** The keys that `$object` adds to an object. */
type AddedKeys<T, N> = [T, N] extends [
  object,
  { readonly $object: { readonly toFormer: (current: never) => infer Old } },
]
  ? Old
  : unknown;

type Inside<T, Entry> = Entry extends string ? T : Former<T, Entry>;

type FormerName<Name, N> = Name extends keyof N
  ? N[Name] extends (infer Old extends string) | { readonly $: infer Old extends string }
    ? Old
    : Name
  : Name;

export function withFormerNames<T, N extends Names>(data: T, names: N): Former<T, N> {
  return renamed(data, names) as Former<T, N>;
}

/** Data that already has the current names passes unchanged. */
export function withCurrentNames<T, N extends Names>(data: Former<NoInfer<T>, N>, names: N): T {
  return renamed(data, inverse(names)) as T;
}

/** The copies that one translation has made with each table. */
type Copies = Map<Names, Map<object, unknown>>;

/** Copies only the parts that `names` leads to. An object that the data has in several places gets a single copy. */
function renamed(data: unknown, names: Names | AnyConversion, copies: Copies = new Map()): unknown {
  if (typeof data !== "object" || data === null) return data;
  if (Array.isArray(data)) return data.map((item) => renamed(item, names, copies));
  if (isConversion(names)) return names.toFormer(data as never);

  const known = copies.getOrInsertComputed(names, () => new Map<object, unknown>());
  if (!known.has(data)) {
    const { $object } = names;
    const converted = $object instanceof Conversion ? ($object.toFormer(data) as object) : data;
    const entries = Object.entries(converted).map(([key, value]) => {
      const inside = names[key];
      return [nameIn(names, key), typeof inside === "object" ? renamed(value, inside, copies) : value];
    });
    known.set(data, Object.fromEntries(entries));
  }
  return known.get(data);
}

function isConversion(entry: Names[string]): entry is AnyConversion {
  return entry instanceof Conversion;
}

function nameIn(names: Names, name: string): string {
  const entry = names[name];
  const former = typeof entry === "object" ? entry.$ : entry;
  return typeof former === "string" ? former : name;
}

function inverse(names: Names): Names {
  const inverseEntry = (name: string, entry: Names[string]): Names[string] => {
    if (typeof entry === "string") return name;
    return isConversion(entry)
      ? new Conversion(
          entry.toCurrent as (former: unknown) => unknown,
          entry.toFormer as (current: unknown) => unknown,
        ).underKey(name)
      : inverse(entry);
  };
  return Object.fromEntries(
    Object.entries(names).map(([name, entry]) => [nameIn(names, name), inverseEntry(name, entry)]),
  );
}

/** Translates plain data between the current names and the former names that the library's callers use. */

/**
 * The renamed parts of some data. An entry maps the current name of a key or a string value to its former name, or
 * a key to the names inside its value. There, `$` is the former name of the key itself. The names of a list or a
 * `Map` apply to its items.
 */
export interface Names {
  readonly [current: string]: string | Names;
}

/** The type `T` with the former names of `N`. */
export type Former<T, N> = T extends string
  ? FormerName<T, N>
  : T extends readonly unknown[]
    ? { [Index in keyof T]: Former<T[Index], N> }
    : T extends Promise<infer Value>
      ? Promise<Former<Value, N>>
      : T extends ReadonlyMap<infer Key, infer Item>
        ? ReadonlyMap<Key, Former<Item, N>>
        : { [Key in keyof T as FormerName<Key, N>]: Key extends keyof N ? Inside<T[Key], N[Key]> : T[Key] };

type Inside<T, Entry> = Entry extends string ? T : Former<T, Entry>;

type FormerName<Name, N> = Name extends keyof N
  ? N[Name] extends (infer Old extends string) | { readonly $: infer Old extends string }
    ? Old
    : Name
  : Name;

/** Wraps a function so that its first argument has the former names. */
export function taking<First, Rest extends unknown[], Result, N extends Names>(
  call: (first: First, ...rest: Rest) => Result,
  names: N,
): (first: Former<First, N>, ...rest: Rest) => Result {
  return (first, ...rest) => call(withCurrentNames(first, names), ...rest);
}

/** Wraps a function so that its result has the former names. */
export function returning<Args extends unknown[], Result, N extends Names>(
  call: (...args: Args) => Result,
  names: N,
): (...args: Args) => Former<Result, N> {
  return (...args) => withFormerNames(call(...args), names);
}

/** Wraps a function whose result differs from the released one in more than names. */
export function andThen<Args extends unknown[], Result, Released>(
  call: (...args: Args) => Result,
  translate: (result: Result) => Released,
): (...args: Args) => Released {
  return (...args) => translate(call(...args));
}

export function withFormerNames<T, N extends Names>(data: T, names: N): Former<T, N> {
  return renamed(data, names) as Former<T, N>;
}

/** Data that already has the current names passes unchanged. */
export function withCurrentNames<T, N extends Names>(data: Former<NoInfer<T>, N>, names: N): T {
  return renamed(data, inverse(names)) as T;
}

/** Copies only the parts that `names` leads to. */
function renamed(data: unknown, names: Names): unknown {
  if (typeof data === "string") return nameIn(names, data);
  if (typeof data !== "object" || data === null) return data;
  if (data instanceof Promise) return data.then((value) => renamed(value, names));
  if (Array.isArray(data)) return data.map((item) => renamed(item, names));
  if (data instanceof Map) return new Map([...data].map(([key, item]) => [key, renamed(item, names)]));
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => {
      const inside = names[key];
      return [nameIn(names, key), typeof inside === "object" ? renamed(value, inside) : value];
    }),
  );
}

function nameIn(names: Names, name: string): string {
  const entry = names[name];
  const other = typeof entry === "object" ? entry.$ : entry;
  return typeof other === "string" ? other : name;
}

function inverse(names: Names): Names {
  return Object.fromEntries(
    Object.entries(names)
      .filter(([name]) => name !== "$")
      .map(([name, entry]) => [
        nameIn(names, name),
        typeof entry === "string" ? name : { ...inverse(entry), $: name },
      ]),
  );
}

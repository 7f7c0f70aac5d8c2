/** The subject of a result is the thing that it is about. Its name, in the `of` column, has the form `KIND/NAME`. */

export interface Subject {
  /** Such as `deployment`, `service` or `resource`. For a name without a slash, such as `cluster`, the whole name. */
  readonly kind: string;
  /** The rest, such as `shop/web` or `cpu`. Empty for a name without a slash. */
  readonly name: string;
}

export function subjectOf(of: string): Subject {
  const slash = of.indexOf("/");
  return slash < 0 ? { kind: of, name: "" } : { kind: of.slice(0, slash), name: of.slice(slash + 1) };
}

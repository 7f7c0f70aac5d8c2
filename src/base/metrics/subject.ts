/** The subject of a result is the thing that it is about. Its name, in the `of` column, has the form `KIND/NAME`. */

export interface Subject {
  /**
   * The part before the first slash, such as `deployment`, `service` or `resource`. If there is no slash, as
   * in `cluster`, it is the whole name.
   */
  readonly kind: string;
  /** The part after the first slash, such as `shop/web` or `cpu`. It is empty if there is no slash. */
  readonly name: string;
}

export function subjectOf(of: string): Subject {
  const slash = of.indexOf("/");
  return slash < 0 ? { kind: of, name: "" } : { kind: of.slice(0, slash), name: of.slice(slash + 1) };
}

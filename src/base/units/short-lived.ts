/**
 * Returns its argument. V8 takes `object.name = () => …` for the definition of a method, and allocates that function in
 * the old generation. Everything that it refers to, often a whole cluster, then survives until the next full collection,
 * and is copied twice on the way. `object.name = shortLived(() => …)` avoids that.
 */
export function shortLived<Callback>(callback: Callback): Callback {
  return callback;
}

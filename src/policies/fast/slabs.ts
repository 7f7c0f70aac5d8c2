/** The first slab is small, for most clusters are; each further one is twice as long, up to a MiB. */
const FIRST_WORDS = 2 ** 8;
const MOST_WORDS = 2 ** 18;

/**
 * Space for many small tables in a few long columns: a typed array of its own would be one more wait for memory on the way to each. A
 * slab is collected when the last table has left it.
 */
export class Slabs {
  /** Where the last {@link take} found space. */
  words = new Int32Array(0);
  #end = 0;

  /** Where so many words begin that nobody else has; they are 0. */
  take(length: number): number {
    if (this.#end + length > this.words.length) {
      const next = Math.min(MOST_WORDS, 2 * this.words.length);
      this.words = new Int32Array(Math.max(FIRST_WORDS, next, length));
      this.#end = 0;
    }
    this.#end += length;
    return this.#end - length;
  }
}

/** The first slab is small, because most clusters are. Each further slab is twice as long, up to 1 MiB. */
const INITIAL_WORDS = 2 ** 8;
const MAX_WORDS = 2 ** 18;

/**
 * A bump allocator that places many small tables in a few large typed arrays (slabs). A separate typed array
 * per table would cost one more cache miss on each access. A slab is garbage-collected when no table refers
 * to it any more.
 */
export class Slabs {
  /** The slab that the last {@link take} allocated from. */
  words = new Int32Array(0);
  #end = 0;

  /** Allocates `length` zeroed words and returns their offset in {@link words}. */
  take(length: number): number {
    if (this.#end + length > this.words.length) {
      const next = Math.min(MAX_WORDS, 2 * this.words.length);
      this.words = new Int32Array(Math.max(INITIAL_WORDS, next, length));
      this.#end = 0;
    }
    this.#end += length;
    return this.#end - length;
  }
}

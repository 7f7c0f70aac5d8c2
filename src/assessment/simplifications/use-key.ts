/** Says when two records are about the same use of a simplification. */

/**
 * Returns a key that is equal for equal uses of the row `name`. `text` is undefined for the row as a whole.
 *
 * One row can have several uses, such as the unlisted calls to `cart` and to `rates`, and a doubt can settle one without
 * the other. The key is made of the use's sentence, because that is the only identity that a use has in the released
 * formats: a shard stores a settled doubt as `{ name, use }` and a reason as `{ name, text }`, and `seatrial merge` has to
 * match them. An identifier of its own would appear in the printed reasons, whose format is released.
 *
 * This is the only function through which the assessment compares those sentences, and it never looks inside one. Two rules
 * follow for the author of a row:
 * - Uses that can be settled separately need different sentences.
 * - A doubt must get its sentence from the same function or constant as the use that it settles.
 */
export function useKey(name: string, text: string | undefined): string {
  return text === undefined ? name : `${name}: ${text}`;
}

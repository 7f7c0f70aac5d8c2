/** The limit of a file that is read as one text. A string of V8 holds little more. */
export const FILE_BYTES_MAX = 512_000_000;
export const FILE_LIMIT = `expected a file of at most ${FILE_BYTES_MAX / 1e6} MB (only manifests in JSON and traces can be larger)`;

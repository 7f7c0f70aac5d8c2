/** Access to input files, whether they are on a disk or in memory. */

/** Reads files by path, "/"-separated. Nothing throws: what is not there is undefined. */
export interface FileSource {
  /** The text, whatever encoding it was saved in. */
  readFile(path: string): string | undefined;
  /** Names in a folder, folders ending in "/"; undefined where there is no such folder. */
  list(folder: string): readonly string[] | undefined;
  /**
   * A file's text as UTF-8 in pieces, all of it or a stretch, for files of any size; undefined for what is not there, and for
   * a stretch of a file in another encoding. Nothing is opened before the first piece is asked for; a piece is good until
   * the next one. Throws where reading fails midway.
   */
  readChunks?(path: string, stretch?: Stretch): Iterable<Uint8Array> | undefined;
}

/** In bytes. */
export interface Stretch {
  readonly offset: number;
  readonly length: number;
}

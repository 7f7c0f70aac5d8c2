/** Replaces node:fs in the web page, which has no file system and reads its files through a FileSource. */

function unavailable(): never {
  throw new Error("the web page has no file system");
}

export const accessSync = unavailable;
export const closeSync = unavailable;
export const existsSync = (): boolean => false;
export const openSync = unavailable;
export const readdirSync = unavailable;
export const readFileSync = unavailable;
export const readSync = unavailable;
export const statSync = unavailable;
export const constants = { R_OK: 4 };

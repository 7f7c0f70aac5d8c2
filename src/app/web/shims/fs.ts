/** In place of node:fs: the web page has no file system by their path. What it was given comes through a FileSource (kube/read/texts.ts). */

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

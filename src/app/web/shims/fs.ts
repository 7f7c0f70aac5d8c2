/** In place of node:fs: the web page has no file system by their path. What it was given comes through a FileSource (kube/read/texts.ts). */

function refuse(): never {
  throw new Error("the web page has no file system");
}

export const accessSync = refuse;
export const closeSync = refuse;
export const existsSync = (): boolean => false;
export const openSync = refuse;
export const readdirSync = refuse;
export const readFileSync = refuse;
export const readSync = refuse;
export const statSync = refuse;
export const constants = { R_OK: 4 };

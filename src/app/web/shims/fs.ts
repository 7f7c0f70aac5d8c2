/**
 * Replaces node:fs in the web page, which has no file system and reads the user's files through user-files.ts. The
 * build adds all other functions of node:fs as `unavailable`.
 */

export const existsSync = (): boolean => false;
export const statSync = (): undefined => undefined;
export const constants = { R_OK: 4, W_OK: 2 };

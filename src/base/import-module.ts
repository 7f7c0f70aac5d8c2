/**
 * Imports a module whose URL is known only at run time. A script with a code cache cannot use `import()`, so the build
 * replaces this module there with the function of the script's loader.
 */
export function importModule(url: string): Promise<unknown> {
  return import(url);
}

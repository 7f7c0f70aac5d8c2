/** Takes the place of a function that is in the page's bundle, but that only the command line calls. */
export function unavailable(): never {
  throw new Error("this function needs Node.js, and the web page has called it");
}

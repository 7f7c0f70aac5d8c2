/** Returns the first sentence of a screen that contains the term, on one line. Lines that continue one are indented. */
export function sentenceWith(screen: string, term: string): string {
  const sentences = screen.replace(/\n +(?=\S)/g, " ").split(/(?<=\.) +|\n/);
  const found = sentences.map((sentence) => sentence.replace(/ +/g, " ")).find((text) => text.includes(term));
  if (found === undefined) throw new Error(`no sentence contains "${term}":\n${screen}`);
  return found;
}

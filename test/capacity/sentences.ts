/** Picks the part of an answer or an error that a snapshot records. */

/** Returns the sentences of a screen that contain a term or a value. */
export function sentencesWith(text: string, term: string): string[] {
  return text
    .split(/\n\n|(?<=\.)\s+/)
    .map((sentence) => sentence.replace(/\s+/g, " ").trim())
    .filter((sentence) => sentence.includes(term));
}

/** Returns the message of a rejection, with FILE for the path of a temporary scenario. */
export async function refusalOf(result: Promise<unknown>): Promise<string> {
  const error = await result.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!(error instanceof Error)) throw new Error("the input was accepted");
  return error.message.replace(/\S*seatrial-cli-\S+?\.(?:yaml|csv)/g, "FILE");
}

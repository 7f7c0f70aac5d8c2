/** Returns the message of a rejection, with FILE for the path of a temporary scenario. */
export async function refusalOf(result: Promise<unknown>): Promise<string> {
  const error = await result.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (!(error instanceof Error)) throw new Error("the input was accepted");
  return error.message.replace(/\S*seatrial-cli-\S+?\.(?:yaml|csv)/g, "FILE");
}

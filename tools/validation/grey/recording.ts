/** Reads a trial of tools/recordings/grey. */
import { z } from "zod";
import { parseRecording } from "../recorded-scenarios.ts";

const range = z.tuple([z.number(), z.number()]);

const trial = z.object({
  trial: z.string(),
  expected: z.object({
    clients: z.record(z.string(), z.strictObject({ share: range, mean: range, p99: range }).partial()),
    newPrimary: z.union([range, z.enum(["never", "not scored"])]),
    writesLost: z.number(),
  }),
  runs: z.array(z.object({ clients: z.record(z.string(), z.object({ share: z.number() })) })).min(1),
});

export type Trial = z.infer<typeof trial>;

export function readTrial(text: string): Trial {
  return parseRecording(trial, text);
}
